package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.proto.types.FileType;

/// Converts file types and device numbers to and from their Linux encodings.
final class Modes {
  static final int PERMISSIONS = 07777;
  private static final int S_IFMT = 0170000;

  private Modes() {}

  /// Returns the `d_type` of a directory entry.
  static int entryType(FileType type) {
    return type.modeBits() >> 12;
  }

  static FileType type(int mode) throws FuseException {
    for (FileType type : FileType.values()) {
      if (type.modeBits() == (mode & S_IFMT)) {
        return type;
      }
    }
    throw new FuseException(Errno.EINVAL);
  }

  /// @param device major << 32 | minor
  static int encodeDevice(long device) {
    int major = (int) (device >> 32) & 0xfff;
    int minor = (int) device & 0xfffff;
    return (minor & 0xff) | (major << 8) | ((minor & ~0xff) << 12);
  }

  /// @return major << 32 | minor
  static long decodeDevice(int device) {
    long major = (device & 0xfff00) >> 8;
    long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
    return major << 32 | minor;
  }
}
