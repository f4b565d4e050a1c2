package io.skerry.metadata.model;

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
    int namespace, InodeId inode, long area, long from, int pieces, long grownMillis)
    implements Row {
  /// Equal to the maximum chunk size, so that the other live bytes of a region's chunks are nearby.
  public static final long AREA_BYTES = BlockLayout.MAX_CHUNK_BYTES;

  /// Creates a candidate that has not been examined yet.
  public CompactionCandidate(
      int namespace, InodeId inode, long area, int pieces, long grownMillis) {
    this(namespace, inode, area, area, pieces, grownMillis);
  }

  /// Returns the start of the region that contains `offset`.
  public static long areaOf(long offset) {
    return offset / AREA_BYTES * AREA_BYTES;
  }

  public static RowKey<CompactionCandidate> key(int namespace, InodeId inode, long area) {
    return new RowKey<>(
        Table.FRAGMENTED, new KeyBytes().int32(namespace).int64(inode.value()).int64(area).done());
  }

  public static RowRange<CompactionCandidate> all() {
    return RowRange.all(Table.FRAGMENTED, new byte[0]);
  }

  @Override
  public RowKey<CompactionCandidate> key() {
    return key(namespace, inode, area);
  }

  /// Returns the region's end offset, exclusive.
  public long end() {
    return area + AREA_BYTES;
  }

  public CompactionCandidate withPieces(int changed, long millis) {
    return new CompactionCandidate(namespace, inode, area, from, changed, millis);
  }

  public CompactionCandidate withFrom(long changed) {
    return new CompactionCandidate(namespace, inode, area, changed, pieces, grownMillis);
  }
}
