package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PackRange;
import java.util.List;

/// Records an uploaded pack. Its entries replace earlier copies in the same store, and those of
/// chunks that were deleted meanwhile are ignored.
public record CommitPack(long nowMillis, ChunkId pack, Pack.Content content, List<Entry> entries)
    implements Command {
  /// The position of a chunk in the pack, in bytes.
  public record Entry(ChunkId chunk, int offset, int length) {}

  public CommitPack {
    entries = List.copyOf(entries);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Pack row =
        state
            .get(Pack.key(pack))
            .filter(it -> it.state() == Pack.State.UPLOADING)
            .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
    long backup = StoredCopies.pins(state).newest();
    state.put(
        row.withState(Pack.State.STORED, nowMillis).withContent(content).withNewestBackup(backup));
    for (Entry entry : entries) {
      PackRange range = new PackRange(row.store(), pack, entry.offset(), entry.length());
      state
          .get(Chunk.key(entry.chunk()))
          .ifPresent(chunk ->
              StoredCopies.update(state, chunk, chunk.withCopy(new StoredCopy(range, false))));
    }
    return Outcome.done();
  }
}
