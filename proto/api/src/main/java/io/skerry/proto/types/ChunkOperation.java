package io.skerry.proto.types;

/// The operation that a capability permits. Deletion is absent: only the metadata service can
/// request it.
public enum ChunkOperation {
  READ(1),
  WRITE(2);

  private final int number;

  ChunkOperation(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  public static ChunkOperation ofNumber(int number) {
    return switch (number) {
      case 1 -> READ;
      case 2 -> WRITE;
      default -> throw new IllegalArgumentException("unknown chunk operation " + number);
    };
  }
}
