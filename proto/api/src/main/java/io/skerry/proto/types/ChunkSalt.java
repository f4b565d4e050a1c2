package io.skerry.proto.types;

import java.nio.ByteBuffer;

/// The 128 random bits that a writer mixes into a chunk's key, which keep keys unique even if a
/// chunk ID is issued twice (ADR 0037). Not secret. Immutable.
public record ChunkSalt(long high, long low) {
  public static final int BYTES = 16;

  /// The value for shards, which have no key. Its encoding is empty.
  public static final ChunkSalt NONE = new ChunkSalt(0, 0);

  /// Decodes the result of [#toBytes].
  ///
  /// @throws IllegalArgumentException if the length is neither 0 nor [#BYTES]
  public static ChunkSalt fromBytes(byte[] bytes) {
    if (bytes.length == 0) {
      return NONE;
    }
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException(
          "a chunk salt must have " + BYTES + " bytes, not " + bytes.length);
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new ChunkSalt(buffer.getLong(), buffer.getLong());
  }

  public byte[] toBytes() {
    return equals(NONE)
        ? new byte[0]
        : ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
  }
}
