package io.skerry.sync.internal.folder;

import java.nio.file.FileSystemException;
import java.util.List;

/// The failure of an operation on a [Descriptor].
final class DiskException extends FileSystemException {
  private static final long serialVersionUID = 1L;

  /// The causes that callers distinguish.
  enum Kind {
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

  DiskException(String path, Kind kind, String reason) {
    super(path.isEmpty() ? "." : path, null, reason);
    this.kind = kind;
  }

  boolean is(Kind... kinds) {
    return List.of(kinds).contains(kind);
  }

  /// Returns whether a name is missing or does not have the type that was asked for.
  boolean isMissing() {
    return is(Kind.NOT_FOUND, Kind.WRONG_TYPE);
  }
}
