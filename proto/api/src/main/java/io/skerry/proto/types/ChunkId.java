package io.skerry.proto.types;

/// Identifies a chunk by incarnation (48 bits), metadata group (16 bits) and counter (64 bits). IDs
/// are ordered as unsigned 128-bit integers and never reused. Immutable.
public record ChunkId(long high, long low) implements Comparable<ChunkId> {
  /// Length of the big-endian encoding used in keys and associated data.
  public static final int BYTES = 16;

  /// Creates an ID from its parts.
  ///
  /// @throws IllegalArgumentException if the incarnation or group does not fit its field
  public static ChunkId of(long incarnation, int group, long counter) {
    if (incarnation >>> 48 != 0 || group >>> 16 != 0) {
      throw new IllegalArgumentException(
          "chunk ID out of range: incarnation " + incarnation + ", group " + group);
    }
    return new ChunkId(incarnation << 16 | group, counter);
  }

  public long incarnation() {
    return high >>> 16;
  }

  public int group() {
    return (int) (high & 0xffff);
  }

  @Override
  public int compareTo(ChunkId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  @Override
  public String toString() {
    return String.format("%016x-%016x", high, low);
  }
}
