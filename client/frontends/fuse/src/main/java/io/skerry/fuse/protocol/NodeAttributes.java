package io.skerry.fuse.protocol;

import java.time.Instant;

/// The attributes reported to the kernel (`fuse_attr`).
///
/// @param storedBytes the size excluding known holes
/// @param mode permission and file type bits
/// @param device `rdev` in the kernel's encoding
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
  /// Returns a copy with a link count of zero.
  public NodeAttributes unlinked() {
    return new NodeAttributes(
        inode, size, storedBytes, mode, 0, uid, gid, device, atime, mtime, ctime);
  }
}
