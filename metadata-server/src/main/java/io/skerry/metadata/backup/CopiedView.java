package io.skerry.metadata.backup;

import io.skerry.metadata.fsck.ChunkAvailability;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import java.util.List;
import java.util.Optional;

/// The rows that a backup to an external store contains for a data group: those of one point in
/// time, with the packs and copies of a later one, by which its chunks had been uploaded.
record CopiedView(View files, View copies, int store) implements View {
  /// Returns whether a backup needs the chunk's data to be in its store.
  static boolean needsCopy(Chunk chunk) {
    return chunk.liveBytes() > 0 && !chunk.isInline() && chunk.partOf().isEmpty();
  }

  /// Returns whether a backup has to wait for the upload of a chunk. It does not wait for a lost
  /// one, because a single damaged file would then prevent all backups.
  static boolean awaitsCopy(StateReader state, Chunk chunk, int store) {
    return chunk.tier().canBeCopiedTo(store) && !ChunkAvailability.isLost(state, chunk);
  }

  @Override
  public long index() {
    return files.index();
  }

  @Override
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    return source(key.table()).get(key).map(this::withCopies);
  }

  /// @throws IllegalStateException if a chunk could be in the store but is not
  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    return source(range.table()).scan(range, limit).stream().map(this::withCopies).toList();
  }

  private View source(Table table) {
    return table == Table.PACK ? copies : files;
  }

  @SuppressWarnings("unchecked") // a chunk is replaced by a chunk
  private <R extends Row> R withCopies(R row) {
    if (!(row instanceof Chunk chunk) || !needsCopy(chunk)) {
      return row;
    }
    Chunk later =
        copies
            .get(chunk.key())
            .filter(it -> !awaitsCopy(copies, it, store))
            .orElseThrow(
                () -> new IllegalStateException("chunk " + chunk.id() + " is not in the store"));
    return (R) chunk.withCopies(later.copies());
  }

  @Override
  public void close() {
    files.close();
    copies.close();
  }
}
