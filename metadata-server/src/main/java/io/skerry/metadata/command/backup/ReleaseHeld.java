package io.skerry.metadata.command.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.BackupHolds;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.HeldChunk;
import io.skerry.metadata.rules.chunk.CodedChunks;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Chunks that no backup needs any more become garbage. Decided here, whatever the caller believes
/// to know. Outcome: how many they were.
public record ReleaseHeld(long nowMillis, List<HeldChunk> chunks) implements Command {
  /// Chunks of one command; each costs a handful of rows.
  public static final int CHUNKS_MAX = 1_000;

  public ReleaseHeld {
    chunks = List.copyOf(chunks);
  }

  @Override
  public Outcome decide(Overlay state) {
    BackupHolds holds = state.get(BackupHolds.only()).orElse(BackupHolds.NONE);
    long released = 0;
    for (HeldChunk held : chunks.subList(0, Math.min(chunks.size(), CHUNKS_MAX))) {
      if (state.get(held.key()).isPresent() && !holds.need(held)) {
        Chunk chunk = state.get(Chunk.key(held.chunk())).orElseThrow();
        state.delete(held.key());
        state.delete(chunk.key());
        state.add(Counter.Kind.HELD_BYTES, 0, -chunk.length());
        CodedChunks.discard(state, chunk, nowMillis + state.holds().lifeMillis());
        released++;
      }
    }
    return Outcome.done(released);
  }
}
