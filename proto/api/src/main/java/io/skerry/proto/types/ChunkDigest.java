package io.skerry.proto.types;

import java.nio.ByteBuffer;

/// An order-independent digest of a set of chunks: their count and the sum of their hashes modulo
/// 2^128. Chunks can be added and removed incrementally. Immutable.
///
/// @param high the upper 64 bits of the sum
/// @param low the lower 64 bits of the sum
public record ChunkDigest(long count, long high, long low) {
  /// The digest of the empty set.
  public static final ChunkDigest EMPTY = new ChunkDigest(0, 0, 0);

  private static final byte FORMAT = 4;

  /// Returns the digest of one chunk: the first 16 bytes of the SHA-256 of format, ID, length and
  /// checksum, big-endian.
  ///
  /// @param length plaintext length in bytes
  /// @param checksum CRC-32C of all encrypted blocks, in order
  public static ChunkDigest of(ChunkId chunk, int length, int checksum) {
    byte[] content =
        ByteBuffer.allocate(1 + ChunkId.BYTES + 8)
            .put(FORMAT)
            .putLong(chunk.high())
            .putLong(chunk.low())
            .putInt(length)
            .putInt(checksum)
            .array();
    ByteBuffer hash = ByteBuffer.wrap(Sha256.of(content));
    return new ChunkDigest(1, hash.getLong(), hash.getLong());
  }

  /// Returns the digest of the union. The two sets must be disjoint.
  public ChunkDigest plus(ChunkDigest other) {
    long sum = low + other.low;
    long carry = Long.compareUnsigned(sum, low) < 0 ? 1 : 0;
    return new ChunkDigest(count + other.count, high + other.high + carry, sum);
  }

  /// Returns the digest of the difference. `other` must describe a subset of this set.
  public ChunkDigest minus(ChunkDigest other) {
    long difference = low - other.low;
    long borrow = Long.compareUnsigned(low, other.low) < 0 ? 1 : 0;
    return new ChunkDigest(count - other.count, high - other.high - borrow, difference);
  }
}
