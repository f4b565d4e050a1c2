package io.skerry.sync.internal.folder;

import io.skerry.transfer.linux.Libc;
import java.nio.file.FileSystemException;
import java.util.Arrays;

/// The failure of this thread's last system call.
final class ErrnoException extends FileSystemException {
  private static final long serialVersionUID = 1L;
  private final int errno;

  ErrnoException(String path) {
    this(path, Libc.errno());
  }

  private ErrnoException(String path, int errno) {
    super(path.isEmpty() ? "." : path, null, Libc.strerror(errno));
    this.errno = errno;
  }

  boolean is(int... numbers) {
    return Arrays.stream(numbers).anyMatch(number -> number == errno);
  }

  /// Returns whether a name is missing or does not have the type that was asked for.
  boolean isMissing() {
    return is(Libc.ENOENT, Libc.ENOTDIR, Libc.ELOOP);
  }

  boolean isUnsupported() {
    return is(Libc.EINVAL, Libc.ENOSYS, Libc.ENOTSUP);
  }

  boolean isDiskFull() {
    return is(Libc.ENOSPC, Libc.EDQUOT);
  }
}
