package io.skerry.fuse.ops;

import io.skerry.client.FileSystem;
import io.skerry.client.SpaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.FileAccess;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;

/// Implements fallocate(2). Free space is checked but not reserved: every write creates a new
/// chunk, so preallocated storage could never be used (ADR 0015).
final class Fallocate {
  private static final int KEEP_SIZE = 1;
  private static final int PUNCH_HOLE = 2;
  private static final int ZERO_RANGE = 0x10;

  private Fallocate() {}

  static void execute(OpenedFile file, FileSystem userFiles, Operation.Allocate request)
      throws SkerryException, FuseException {
    int kind = request.mode() & ~KEEP_SIZE;
    if (kind != 0 && kind != PUNCH_HOLE && kind != ZERO_RANGE) {
      throw new FuseException(Errno.EOPNOTSUPP, "fallocate mode " + request.mode());
    }
    long end = request.offset() + request.length();
    if (kind != PUNCH_HOLE) {
      requireFreeSpace(file, end - Math.max(request.offset(), file.size(0)));
    }
    if ((request.mode() & KEEP_SIZE) == 0) {
      file.change(userFiles, (files, path) -> files.extend(path, end));
    }
    if (kind != 0) {
      file.change(
          userFiles, (files, path) -> files.punchHole(path, request.offset(), request.length()));
    }
  }

  private static void requireFreeSpace(OpenedFile file, long bytes)
      throws SkerryException, FuseException {
    if (bytes <= 0) {
      return;
    }
    FileAccess access = file.access(/* toWrite= */ true).orElseThrow();
    SpaceStatus space = access.files().space(access.path());
    if (space.quotaBytes() != 0 && bytes > space.quotaBytes() - space.contentBytes()) {
      throw new FuseException(Errno.EDQUOT);
    }
    if (bytes > space.contentFreeBytes()) {
      throw new FuseException(Errno.ENOSPC);
    }
  }
}
