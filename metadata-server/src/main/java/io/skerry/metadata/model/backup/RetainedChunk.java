package io.skerry.metadata.model.backup;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// A chunk referenced only by backups. It has no live bytes, but is repaired, rebalanced and
/// verified like any other chunk until those backups are released.
///
/// @param newestBackup the newest backup when the chunk lost its last reference; later backups do
///   not need it
public record RetainedChunk(long newestBackup, ChunkId chunk) implements Row {
  /// Returns the range of all retained chunks, ordered by `newestBackup`.
  public static RowRange<RetainedChunk> all() {
    return RowRange.all(Table.RETAINED_CHUNK);
  }

  @Override
  public RowKey<RetainedChunk> key() {
    return new KeyBytes().int64(newestBackup).chunk(chunk).key(Table.RETAINED_CHUNK);
  }
}
