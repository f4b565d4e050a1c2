package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.OptionalInt;

/// Enforces the permissions of FIFOs and sockets on a multi-user mount. The kernel opens them
/// without asking the mount, so the lookup is the only request that can be refused.
record SpecialFileGuard(CallerFileSystems callers) {
  private static final int READ = 4;
  private static final int WRITE = 2;

  /// Admits a caller who may use the file in every way, or who owns it or its directory and must be
  /// able to remove it.
  ///
  /// @throws SkerryException PERMISSION_DENIED for other callers
  void check(FileSystem files, String directory, String path, FileStatus status)
      throws SkerryException {
    if (callers.isMountIdentity(files)) {
      return;
    }
    OptionalInt caller = callers.impersonatedUid(files);
    if (caller.equals(OptionalInt.of(status.uid()))
        || caller.equals(OptionalInt.of(files.stat(directory).uid()))) {
      return;
    }
    try {
      var _ = files.access(path, status.type() == FileType.FIFO ? READ | WRITE : WRITE);
    } catch (SkerryException e) {
      // Snapshots and replicas refuse writers before they check permissions.
      if (e.errorCode() != ErrorCode.READ_ONLY) {
        throw e;
      }
    }
  }

  /// Returns whether a lookup of this file must pass [#check].
  boolean covers(FileStatus status) {
    return callers.guardsSpecialFiles()
        && (status.type() == FileType.FIFO || status.type() == FileType.SOCKET);
  }
}
