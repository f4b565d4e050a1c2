package io.skerry.fuse.ops;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.proto.types.ErrorCode;
import java.util.EnumSet;
import java.util.Set;

/// Implements copy_file_range(2) by cloning extents, without transferring data (ADR 0015). If
/// cloning is impossible or not worthwhile, returns EOPNOTSUPP and the kernel falls back to reading
/// and writing.
final class RangeCopy {
  /// Smaller ranges are copied, except for whole files: a file with many small extents is slow to
  /// read.
  private static final long MIN_CLONE_BYTES = 1L << 20;

  /// The largest page-aligned length that fits the 32-bit reply. The application calls again for
  /// the rest.
  private static final long MAX_CLONE_BYTES = 0xffff_f000L;

  private static final int READ_BY_ALL = 0444;

  /// Clone errors after which a plain copy through the open handles may still succeed.
  private static final Set<ErrorCode> FALLBACK_ERRORS =
      EnumSet.of(
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.CAPABILITY_REFUSED,
          ErrorCode.FILE_TOO_LARGE,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.STALE,
          ErrorCode.VERSION_CONFLICT);

  private RangeCopy() {}

  /// @param userFiles view of the user that opened the target
  /// @return the number of bytes cloned; 0 at the end of the source
  /// @throws FuseException EOPNOTSUPP if the kernel should copy the data itself
  static long cloneRange(
      OpenedFile source, OpenedFile target, FileSystem userFiles, Operation.CopyRange copy)
      throws SkerryException, FuseException {
    FileStatus sourceStatus = source.commit().orElseThrow();
    long remaining = sourceStatus.size() - copy.offset();
    long length = Math.min(MAX_CLONE_BYTES, Math.min(copy.length(), remaining));
    if (length <= 0) {
      return 0;
    }
    boolean wholeFile = length == sourceStatus.size() && copy.targetOffset() == 0;
    if (!wholeFile
        && (length < MIN_CLONE_BYTES
            || !addsNoReaders(sourceStatus, target.commit().orElseThrow()))) {
      throw new FuseException(Errno.EOPNOTSUPP);
    }
    try {
      target.change(
          userFiles,
          (files, path) -> {
            String from =
                source
                    .inodePath(files)
                    .orElseThrow(() -> SkerryException.of(ErrorCode.CAPABILITY_REFUSED, path));
            FileStatus updated =
                files.cloneRange(from, copy.offset(), length, path, copy.targetOffset());
            if (source != target && files.stat(from).version() != sourceStatus.version()) {
              // The source changed concurrently. The kernel's fallback overwrites the range with
              // the version open here.
              throw SkerryException.of(ErrorCode.VERSION_CONFLICT, from);
            }
            return updated;
          });
    } catch (SkerryException e) {
      if (FALLBACK_ERRORS.contains(e.errorCode())) {
        throw new FuseException(Errno.EOPNOTSUPP);
      }
      throw e;
    }
    return length;
  }

  /// Returns whether, by mode bits, all readers of the target can also read the source. Access to
  /// part of a chunk gives access to all of it, so an excerpt of a more restricted file must be
  /// copied.
  private static boolean addsNoReaders(FileStatus source, FileStatus target) {
    int readBits = source.mode() & READ_BY_ALL;
    return readBits == READ_BY_ALL
        || (source.uid() == target.uid()
            && source.gid() == target.gid()
            && (target.mode() & READ_BY_ALL & ~readBits) == 0);
  }
}
