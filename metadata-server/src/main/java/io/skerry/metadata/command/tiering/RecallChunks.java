package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.List;

/// Renews the age of chunks, so that they return to the storage nodes or stay there: for their
/// namespace's `keep-local`, but at least for a day. Unknown chunks are ignored.
public record RecallChunks(long nowMillis, List<ChunkId> chunks) implements Command {
  /// Maximum number of chunks per command. Each changes several rows.
  public static final int MAX_CHUNKS = 1_000;

  private static final Duration MIN_STAY = Duration.ofDays(1);

  public RecallChunks {
    chunks = List.copyOf(chunks);
  }

  @Override
  public Outcome execute(Overlay state) {
    for (ChunkId id : chunks) {
      state
          .get(Chunk.key(id))
          .filter(it -> it.liveBytes() > 0 && !it.isInline())
          .ifPresent(it -> renew(state, it));
    }
    return Outcome.done();
  }

  private void renew(Overlay state, Chunk chunk) {
    state
        .get(Namespace.key(chunk.namespace()))
        .flatMap(Namespace::tiering)
        .flatMap(Namespace.Tiering::keepLocal)
        .map(keepLocal -> nowMillis + Math.max(0, MIN_STAY.minus(keepLocal).toMillis()))
        .ifPresent(millis -> state.put(chunk.withCommitTime(millis)));
  }
}
