package io.skerry.fuse.protocol;

import java.time.Instant;

/// What the kernel is told of a node.
///
/// @param storedBytes of the size, those that are not known to lie in holes
/// @param mode permission bits and type
/// @param device of a device, as the kernel writes device numbers
public record NodeAttributes(
    long inode,
    long size,
    long storedBytes,
    int mode,
    int links,
    int uid,
    int gid,
    int device,
    Instant atime,
    Instant mtime,
    Instant ctime) {
  /// The same when its last name is gone.
  public NodeAttributes unlinked() {
    return new NodeAttributes(
        inode, size, storedBytes, mode, 0, uid, gid, device, atime, mtime, ctime);
  }
}
