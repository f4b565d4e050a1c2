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

  public static FileType ofNumber(int number) {
    for (FileType type : ALL) {
      if (type.number == number) {
        return type;
      }
    }
    throw new IllegalArgumentException("unknown file type " + number);
  }
}
