package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.Errno;
import io.skerry.proto.types.ErrorCode;

/// Maps client library errors to errno values.
final class ErrnoMapper {
  private ErrnoMapper() {}

  static Errno errno(ErrorCode code) {
    return switch (code) {
      // Not EAGAIN, which could make an application retry forever.
      case VERSION_CONFLICT -> Errno.ESTALE;
      case NOT_LEADER, RETRY, BUSY -> Errno.EIO;
      default -> fromName(code.posix());
    };
  }

  private static Errno fromName(String name) {
    for (Errno errno : Errno.values()) {
      if (errno.name().equals(name)) {
        return errno;
      }
    }
    return Errno.EIO;
  }
}
