package io.skerry.metadata.model;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.InodeId;

/// An area of a file that may be worth compacting: it has come to be in many pieces, or keeps
/// chunks alive that are mostly dead. Goes when a worker's task finds nothing more to do there.
///
/// @param area first byte of it, a multiple of {@link #AREA_BYTES}
/// @param from what lies before was looked at already
/// @param pieces extents that have come since it was looked at, about
/// @param grownMillis when the last ones came
public record CompactionCandidate(
    int namespace, InodeId inode, long area, long from, int pieces, long grownMillis)
    implements Row {
  /// No chunk is longer, so that what lies in an area is near its chunks' other live bytes.
  public static final long AREA_BYTES = BlockLayout.MAX_CHUNK_BYTES;

  /// An area that nobody has looked at yet.
  public CompactionCandidate(
      int namespace, InodeId inode, long area, int pieces, long grownMillis) {
    this(namespace, inode, area, area, pieces, grownMillis);
  }

  /// The area that has this byte of a file.
  public static long areaOf(long offset) {
    return offset / AREA_BYTES * AREA_BYTES;
  }

  public static RowKey<CompactionCandidate> key(int namespace, InodeId inode, long area) {
    return new RowKey<>(
        Table.FRAGMENTED, new KeyBytes().int32(namespace).int64(inode.value()).int64(area).done());
  }

  /// All of the group.
  public static RowRange<CompactionCandidate> all() {
    return RowRange.all(Table.FRAGMENTED, new byte[0]);
  }

  @Override
  public RowKey<CompactionCandidate> key() {
    return key(namespace, inode, area);
  }

  /// First byte behind the area.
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
