package io.skerry.proto.types;

/// The type of an inode.
public enum FileType {
  REGULAR(1),
  DIRECTORY(2),
  SYMBOLIC_LINK(3),
  FIFO(4),
  SOCKET(5),
  CHARACTER_DEVICE(6),
  BLOCK_DEVICE(7);

  private static final FileType[] ALL = values();

  private final int number;

  FileType(int number) {
    this.number = number;
  }

  /// Returns the stable number used on the wire and on disk.
  public int number() {
    return number;
  }

  /// Returns the `S_IFMT` bits of `st_mode`.
  public int modeBits() {
    return switch (this) {
      case REGULAR -> 0100000;
      case DIRECTORY -> 0040000;
      case SYMBOLIC_LINK -> 0120000;
      case FIFO -> 0010000;
      case SOCKET -> 0140000;
      case CHARACTER_DEVICE -> 0020000;
      case BLOCK_DEVICE -> 0060000;
    };
  }

  public static FileType ofNumber(int number) {
    for (FileType type : ALL) {
      if (type.number == number) {
        return type;
      }
    }
    throw new IllegalArgumentException("unknown file type " + number);
  }
}
