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

/// Copies between open files by having them share content, which moves no byte (ADR 0044). Where
/// that cannot be or is not worth it the kernel is told so; it then reads and writes.
final class RangeCopy {
  /// Less is copied, unless it is a whole file: a file of many small pieces is slow to read.
  private static final long MIN_SHARED_BYTES = 1L << 20;

  /// The most that the older form of the answer can tell, in whole pages. The program goes on with
  /// the rest.
  private static final long MAX_SHARED_BYTES = 0xffff_f000L;

  private static final int READ_BY_ALL = 0444;

  /// Refusals of what may be copied all the same by those who have the files open.
  private static final Set<ErrorCode> COPIED =
      EnumSet.of(
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.CAPABILITY_REFUSED,
          ErrorCode.FILE_TOO_LARGE,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.STALE,
          ErrorCode.VERSION_CONFLICT);

  private RangeCopy() {}

  /// @param as has opened the target
  /// @return how many bytes the target has got; 0 at the end of the source
  /// @throws FuseException EOPNOTSUPP if the kernel shall copy
  static long share(OpenedFile source, OpenedFile target, FileSystem as, Operation.CopyRange copy)
      throws SkerryException, FuseException {
    FileStatus seen = source.commit().orElseThrow();
    long rest = seen.size() - copy.offset();
    long length = Math.min(MAX_SHARED_BYTES, Math.min(copy.length(), rest));
    if (length <= 0) {
      return 0;
    }
    boolean whole = length == seen.size() && copy.targetOffset() == 0;
    if (!whole
        && (length < MIN_SHARED_BYTES || !sameReaders(seen, target.commit().orElseThrow()))) {
      throw new FuseException(Errno.EOPNOTSUPP);
    }
    try {
      target.change(
          as,
          (files, path) -> {
            String from =
                source
                    .byNumber(files)
                    .orElseThrow(() -> SkerryException.of(ErrorCode.CAPABILITY_REFUSED, path));
            FileStatus made =
                files.cloneRange(from, copy.offset(), length, path, copy.targetOffset());
            if (source != target && files.stat(from).version() != seen.version()) {
              // Somebody has replaced it. The kernel copies over this what is still read here.
              throw SkerryException.of(ErrorCode.VERSION_CONFLICT, from);
            }
            return made;
          });
    } catch (SkerryException e) {
      if (COPIED.contains(e.errorCode())) {
        throw new FuseException(Errno.EOPNOTSUPP);
      }
      throw e;
    }
    return length;
  }

  /// Who may read a part of a chunk can read all of it, so an excerpt of a closed file is copied.
  private static boolean sameReaders(FileStatus source, FileStatus target) {
    int reading = source.mode() & READ_BY_ALL;
    return reading == READ_BY_ALL
        || (source.uid() == target.uid()
            && source.gid() == target.gid()
            && (target.mode() & READ_BY_ALL & ~reading) == 0);
  }
}
