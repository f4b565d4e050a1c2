package io.skerry.disk;

import java.nio.file.FileSystemException;
import java.util.List;

/// The failure of an operation on a [Descriptor].
public final class DiskException extends FileSystemException {
  private static final long serialVersionUID = 1L;

  /// The causes that callers distinguish.
  public enum Kind {
    NOT_FOUND,
    /// The entry is a link, or is not the directory that was asked for.
    WRONG_TYPE,
    EXISTS,
    NOT_EMPTY,
    DENIED,
    /// The file system lacks the function or rejects an argument, such as a name.
    UNSUPPORTED,
    NOT_PERMITTED,
    NAME_TOO_LONG,
    DISK_FULL,
    /// A rename would leave its file system.
    OTHER_DISK,
    OTHER
  }

  private final Kind kind;

  public DiskException(String path, Kind kind, String reason) {
    super(path.isEmpty() ? "." : path, null, reason);
    this.kind = kind;
  }

  /// Returns the failure that a negative result of [Libc] stands for.
  static DiskException ofResult(String path, long result) {
    Kind kind =
        switch ((int) -result) {
          case Libc.ENOENT -> Kind.NOT_FOUND;
          case Libc.ENOTDIR, Libc.ELOOP -> Kind.WRONG_TYPE;
          case Libc.EEXIST -> Kind.EXISTS;
          case Libc.ENOTEMPTY -> Kind.NOT_EMPTY;
          case Libc.EACCES -> Kind.DENIED;
          case Libc.EINVAL, Libc.EILSEQ, Libc.ENOSYS, Libc.ENOTSUP -> Kind.UNSUPPORTED;
          case Libc.EPERM -> Kind.NOT_PERMITTED;
          case Libc.ENAMETOOLONG -> Kind.NAME_TOO_LONG;
          case Libc.ENOSPC, Libc.EDQUOT -> Kind.DISK_FULL;
          case Libc.EXDEV -> Kind.OTHER_DISK;
          default -> Kind.OTHER;
        };
    return new DiskException(path, kind, Libc.errorText(result));
  }

  public boolean is(Kind... kinds) {
    return List.of(kinds).contains(kind);
  }

  /// Returns whether a name is missing or does not have the type that was asked for.
  public boolean isMissing() {
    return is(Kind.NOT_FOUND, Kind.WRONG_TYPE);
  }
}
