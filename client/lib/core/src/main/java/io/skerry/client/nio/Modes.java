package io.skerry.client.nio;

import java.nio.file.attribute.PosixFilePermission;
import java.util.Collection;
import java.util.EnumSet;
import java.util.OptionalInt;
import java.util.Set;

/// Converts between numeric modes and sets of {@link PosixFilePermission}.
final class Modes {
  private static final int OWNER_READ_BIT = 0400;

  private Modes() {}

  /// Returns the mode to request for a new entry.
  ///
  /// An entry that is moved from another provider starts private, because its mode is not known;
  /// recent JDKs set that afterward.
  ///
  /// @param all the mode without any restriction
  static int initial(OptionalInt requested, int all) {
    return requested.orElseGet(
        () -> JdkCaller.isCreatingTemporary() || JdkCaller.isMoving() ? all & 0700 : all);
  }

  static Set<PosixFilePermission> permissions(int mode) {
    Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
    for (PosixFilePermission permission : PosixFilePermission.values()) {
      if ((mode & bit(permission)) != 0) {
        permissions.add(permission);
      }
    }
    return permissions;
  }

  static int bits(Collection<PosixFilePermission> permissions) {
    int mode = 0;
    for (PosixFilePermission permission : permissions) {
      mode |= bit(permission);
    }
    return mode;
  }

  private static int bit(PosixFilePermission permission) {
    return switch (permission) {
      case OWNER_READ -> OWNER_READ_BIT;
      case OWNER_WRITE -> OWNER_READ_BIT >> 1;
      case OWNER_EXECUTE -> OWNER_READ_BIT >> 2;
      case GROUP_READ -> OWNER_READ_BIT >> 3;
      case GROUP_WRITE -> OWNER_READ_BIT >> 4;
      case GROUP_EXECUTE -> OWNER_READ_BIT >> 5;
      case OTHERS_READ -> OWNER_READ_BIT >> 6;
      case OTHERS_WRITE -> OWNER_READ_BIT >> 7;
      case OTHERS_EXECUTE -> OWNER_READ_BIT >> 8;
    };
  }
}
