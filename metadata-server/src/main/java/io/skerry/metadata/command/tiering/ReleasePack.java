package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// Removes a pack's copies that neither tiering nor a backup wants and that are not needed for
/// redundancy (P6), and retires the pack if none remains.
public record ReleasePack(long nowMillis, ChunkId pack) implements Command {
  /// Returns whether the command would change anything.
  public static boolean isDue(StateReader state, Pack pack) {
    return switch (pack.state()) {
      case RETIRED -> false;
      case UPLOADING -> !StoredCopies.isWanted(state, pack);
      case STORED, SUSPECT, DAMAGED ->
          state.get(PackUsage.key(pack.id())).isEmpty() || !surplus(state, pack).isEmpty();
    };
  }

  private static List<Chunk> surplus(StateReader state, Pack pack) {
    return StoredCopies.isWanted(state, pack)
        ? List.of()
        : StoredCopies.chunksIn(state, pack.id()).stream()
            .filter(chunk -> isSafeElsewhere(state, chunk))
            .toList();
  }

  /// Copies in other unwanted packs do not count.
  private static boolean isSafeElsewhere(StateReader state, Chunk chunk) {
    return switch (chunk.location()) {
      case INLINE -> true;
      case SHARDS -> ErasureCodedChunks.allShardsAvailable(state, chunk);
      case REPLICAS ->
          ErasureCodedChunks.availableReplicas(state, chunk)
              >= state.get(PlacementGroup.key(chunk.pg())).orElseThrow().replicas();
      case EXTERNAL ->
          chunk.intactCopies().stream()
              .filter(range -> StoredCopies.isSound(state, range))
              .flatMap(range -> state.get(Pack.key(range.pack())).stream())
              .anyMatch(other -> StoredCopies.isWanted(state, other));
    };
  }

  @Override
  public Outcome execute(Overlay state) {
    Pack row = state.get(Pack.key(pack)).filter(it -> isDue(state, it)).orElse(null);
    if (row == null) {
      return Outcome.done();
    }
    for (Chunk chunk : surplus(state, row)) {
      List<StoredCopy> others =
          chunk.copies().stream().filter(it -> !it.pack().equals(pack)).toList();
      StoredCopies.update(state, chunk, chunk.withCopies(others));
    }
    if (state.get(PackUsage.key(pack)).isEmpty()) {
      long backup = row.isInUse() ? StoredCopies.pins(state).newest() : 0;
      state.put(row.withState(Pack.State.RETIRED, nowMillis).withNewestBackup(backup));
    }
    return Outcome.done();
  }
}
