package io.skerry.metadata.model.file;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.InodeId;

/// A region of a file that may need compaction because it has many extents or references chunks
/// that are mostly dead. Deleted once a compaction task finds nothing left to do there.
///
/// @param region start offset, a multiple of {@link #REGION_BYTES}
/// @param from offset up to which the region has been examined
/// @param newExtents approximate number of extents added since the last examination
/// @param lastWriteMillis when extents were last added
public record CompactionCandidate(
    int namespace, InodeId inode, long region, long from, int newExtents, long lastWriteMillis)
    implements Row {
  /// Equal to the maximum chunk size, so that the other live bytes of a region's chunks are nearby.
  public static final long REGION_BYTES = BlockLayout.MAX_CHUNK_BYTES;

  /// Creates a candidate that has not been examined yet.
  public CompactionCandidate(
      int namespace, InodeId inode, long region, int newExtents, long lastWriteMillis) {
    this(namespace, inode, region, region, newExtents, lastWriteMillis);
  }

  /// Returns the start of the region that contains `offset`.
  public static long regionOf(long offset) {
    return offset / REGION_BYTES * REGION_BYTES;
  }

  public static RowKey<CompactionCandidate> key(int namespace, InodeId inode, long region) {
    return new KeyBytes().inode(namespace, inode).int64(region).key(Table.COMPACTION_CANDIDATE);
  }

  public static RowRange<CompactionCandidate> all() {
    return RowRange.all(Table.COMPACTION_CANDIDATE);
  }

  @Override
  public RowKey<CompactionCandidate> key() {
    return key(namespace, inode, region);
  }

  /// Returns the region's end offset, exclusive.
  public long end() {
    return region + REGION_BYTES;
  }

  public CompactionCandidate withNewExtents(int changed, long millis) {
    return new CompactionCandidate(namespace, inode, region, from, changed, millis);
  }

  public CompactionCandidate withFrom(long changed) {
    return new CompactionCandidate(namespace, inode, region, changed, newExtents, lastWriteMillis);
  }
}
