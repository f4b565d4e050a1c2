package io.skerry.fuse.ops;

import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.proto.types.FileType;

/// Converts file types and device numbers to and from their Linux encodings.
final class Modes {
  static final int PERMISSIONS = 07777;
  private static final int S_IFMT = 0170000;

  private Modes() {}

  /// Returns the `S_IFMT` bits of a file type.
  static int typeBits(FileType type) {
    return switch (type) {
      case REGULAR -> 0100000;
      case DIRECTORY -> 0040000;
      case SYMBOLIC_LINK -> 0120000;
      case FIFO -> 0010000;
      case SOCKET -> 0140000;
      case CHARACTER_DEVICE -> 0020000;
      case BLOCK_DEVICE -> 0060000;
    };
  }

  /// Returns the `d_type` of a directory entry.
  static int entryType(FileType type) {
    return typeBits(type) >> 12;
  }

  static FileType type(int mode) throws FuseException {
    for (FileType type : FileType.values()) {
      if (typeBits(type) == (mode & S_IFMT)) {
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
