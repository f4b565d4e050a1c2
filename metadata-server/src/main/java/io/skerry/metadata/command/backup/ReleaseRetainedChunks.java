package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.rules.chunk.ChunkReferences;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Turns retained chunks into garbage, after rechecking that no backup needs them. Outcome: the
/// number of chunks released.
public record ReleaseRetainedChunks(long nowMillis, List<RetainedChunk> chunks) implements Command {
  /// Maximum number of chunks per command. Each changes several rows.
  public static final int MAX_CHUNKS = 1_000;

  public ReleaseRetainedChunks {
    chunks = List.copyOf(chunks);
  }

  @Override
  public Outcome execute(Overlay state) {
    BackupPins pins = state.get(BackupPins.singletonKey()).orElse(BackupPins.NONE);
    long released = 0;
    for (RetainedChunk retained : chunks.subList(0, Math.min(chunks.size(), MAX_CHUNKS))) {
      if (state.get(retained.key()).isPresent() && !pins.retains(retained)) {
        Chunk chunk = state.get(Chunk.key(retained.chunk())).orElseThrow();
        state.delete(retained.key());
        state.add(Counter.Kind.RETAINED_BYTES, 0, -chunk.length());
        long notBeforeMillis = nowMillis + state.leases().ttlMillis();
        if (retained.newestBackup() == RetainedChunk.FOR_READERS) {
          state.delete(chunk.key());
          ErasureCodedChunks.discard(state, chunk, notBeforeMillis);
        } else {
          ChunkReferences.delete(state, chunk, notBeforeMillis);
        }
        released++;
      }
    }
    return Outcome.done(released);
  }
}
