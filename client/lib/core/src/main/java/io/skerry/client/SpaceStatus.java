package io.skerry.client;

/// Capacity, usage and quotas of a namespace.
///
/// @param capacityBytes raw capacity of the storage nodes that serve the namespace
/// @param freeBytes raw free space on those nodes
/// @param replicas configured number of replicas per chunk
/// @param inodes number of files, directories and links
/// @param contentBytes logical size of all files, excluding holes and replication
/// @param quotaBytes limit on `contentBytes`; 0 if unlimited
/// @param quotaInodes limit on `inodes`; 0 if unlimited
/// @param historyBytes data in the namespace that only snapshots and file versions use; not part of
///   `contentBytes`
public record SpaceStatus(
    long capacityBytes,
    long freeBytes,
    int replicas,
    long inodes,
    long contentBytes,
    long quotaBytes,
    long quotaInodes,
    long historyBytes) {
  /// Zero capacity and usage.
  public static final SpaceStatus NONE = new SpaceStatus(0, 0, 1, 0, 0, 0, 0, 0);

  /// Returns the usable capacity in bytes after replication, capped by the quota.
  public long contentCapacityBytes() {
    long usable = capacityBytes / Math.max(1, replicas);
    return quotaBytes == 0 ? usable : Math.min(usable, quotaBytes);
  }

  /// Returns the usable free space in bytes after replication, capped by the remaining quota.
  public long contentFreeBytes() {
    long usable = freeBytes / Math.max(1, replicas);
    return quotaBytes == 0 ? usable : Math.max(0, Math.min(usable, quotaBytes - contentBytes));
  }

  /// Returns the remaining inode quota. Without a quota there is no fixed limit, and the result is
  /// a large constant that 32-bit programs can represent.
  public long freeInodes() {
    return quotaInodes == 0 ? Integer.MAX_VALUE : Math.max(0, quotaInodes - inodes);
  }
}
