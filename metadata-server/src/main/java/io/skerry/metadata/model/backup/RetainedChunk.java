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
  /// The `newestBackup` of a chunk that no backup needs, but that readers may still be reading from
  /// an external store. Its commit time is then the earliest time of its release.
  public static final long FOR_READERS = 0;

  /// Returns the range of the chunks that are retained [#FOR_READERS].
  public static RowRange<RetainedChunk> forReaders() {
    return new KeyBytes().int64(FOR_READERS).range(Table.RETAINED_CHUNK);
  }

  /// Returns the range of the chunks that lost their last reference after a backup began.
  public static RowRange<RetainedChunk> since(long backup) {
    return all().startingAt(new RetainedChunk(backup, new ChunkId(0, 0)).key());
  }

  /// Returns the range of all retained chunks, ordered by `newestBackup`.
  public static RowRange<RetainedChunk> all() {
    return RowRange.all(Table.RETAINED_CHUNK);
  }

  @Override
  public RowKey<RetainedChunk> key() {
    return new KeyBytes().int64(newestBackup).chunk(chunk).key(Table.RETAINED_CHUNK);
  }
}
