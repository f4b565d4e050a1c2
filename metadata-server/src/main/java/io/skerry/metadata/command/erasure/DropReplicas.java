package io.skerry.metadata.command.erasure;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Turns the retained replicas of erasure-coded chunks into garbage, after rechecking that no
/// backup needs them. Outcome: the number of chunks affected.
public record DropReplicas(long notBeforeMillis, List<ChunkId> chunks) implements Command {
  /// Maximum number of chunks per command. Each changes several rows.
  public static final int MAX_CHUNKS = 1_000;

  public DropReplicas {
    chunks = List.copyOf(chunks);
  }

  /// Returns whether the chunk has replicas that no backup needs and all its shards are available
  /// (P6).
  public static boolean isDue(StateReader state, Chunk chunk) {
    if (chunk.shardSet().isEmpty() || !chunk.hasReplicas()) {
      return false;
    }
    RetainedChunk replicas = new RetainedChunk(chunk.shardSet().get().backup(), chunk.id());
    return !state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE).retains(replicas)
        && ErasureCodedChunks.allShardsAvailable(state, chunk);
  }

  @Override
  public Outcome execute(Overlay state) {
    long dropped = 0;
    for (ChunkId id : chunks.subList(0, Math.min(chunks.size(), MAX_CHUNKS))) {
      Optional<Chunk> chunk = state.get(Chunk.key(id)).filter(row -> isDue(state, row));
      if (chunk.isPresent()) {
        state.put(chunk.get().withShards(chunk.get().shardSet().get(), /* keepReplicas= */ false));
        GarbageRows.discard(state, chunk.get(), notBeforeMillis);
        dropped++;
      }
    }
    return Outcome.done(dropped);
  }
}
