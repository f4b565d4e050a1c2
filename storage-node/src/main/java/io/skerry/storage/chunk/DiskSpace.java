package io.skerry.storage.chunk;

import io.skerry.proto.types.ErrorCode;

/// Capacity and free space for chunks, on one disk or a whole node.
///
/// @param capacityBytes capacity offered to the cluster
/// @param freeBytes space available for writes, excluding the reserve
public record DiskSpace(long capacityBytes, long freeBytes) {
  /// Returns the default free-space reserve: the smaller of 10% and 2 GiB.
  public static long defaultReserve(long diskBytes) {
    return Math.min(diskBytes / 10, 2L << 30);
  }

  /// @param offeredBytes configured capacity, or 0 for the whole disk
  /// @param usedBytes space used by chunks
  /// @param reserveBytes space that must stay free
  public static DiskSpace of(
      FileSystemStats disk, long offeredBytes, long usedBytes, long reserveBytes) {
    long capacity = offeredBytes == 0 ? disk.totalBytes() : offeredBytes;
    long free = Math.min(disk.usableBytes() - reserveBytes, capacity - usedBytes);
    return new DiskSpace(capacity, Math.max(0, free));
  }

  public DiskSpace plus(DiskSpace other) {
    return new DiskSpace(capacityBytes + other.capacityBytes, freeBytes + other.freeBytes);
  }

  public boolean hasFreeSpace() {
    return freeBytes > 0;
  }

  /// @throws ChunkRefusedException `NO_SPACE` if there is no free space
  public void requireFreeSpace() {
    if (!hasFreeSpace()) {
      throw new ChunkRefusedException(
          ErrorCode.NO_SPACE,
          "this storage node is full: its %d MiB have no free space above the reserve"
              .formatted(capacityBytes >> 20));
    }
  }

  /// File system size and available space as reported by the operating system.
  public record FileSystemStats(long totalBytes, long usableBytes) {}
}
