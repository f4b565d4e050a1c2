package io.skerry.proto.types;

import java.nio.ByteBuffer;
import java.util.Optional;

/// Computes a block of one shard from the blocks at the same index in other shards. Used for both
/// encoding and reconstruction. Immutable and thread-safe.
///
/// Blocks can differ in length because of compression, and one shard may end before another. For
/// coding, a data block is therefore prefixed with its 4-byte big-endian length and padded with
/// zeros. Data shards store neither prefix nor padding.
public final class StripeRow {
  static final int LENGTH_BYTES = 4;

  private final int data;
  private final int target;
  private final int[] present;
  private final int[] coefficients;

  /// @param target index of the shard to compute
  /// @param present indexes of exactly `scheme.data()` distinct source shards
  public StripeRow(ErasureScheme scheme, int target, int... present) {
    this.data = scheme.data();
    this.target = target;
    this.present = present.clone();
    this.coefficients = new ErasureCode(data, scheme.parity()).coefficients(target, present);
  }

  /// Computes the target shard's block.
  ///
  /// @param blocks one array-backed buffer per source shard, in the order of `present`; an empty
  ///   buffer if that shard has no block in this row
  /// @return the block, or empty if the target shard has no block in this row
  /// @throws IllegalArgumentException if the lengths show that the blocks are not from the same row
  public Optional<byte[]> block(ByteBuffer... blocks) {
    int bytes = parityLength(blocks);
    byte[] sum = new byte[bytes];
    for (int i = 0; i < present.length; i++) {
      ByteBuffer block = blocks[i];
      if (present[i] >= data) {
        ErasureCode.multiplyAdd(coefficients[i], block, sum, 0);
      } else if (block.hasRemaining()) {
        ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES).putInt(block.remaining()).flip();
        ErasureCode.multiplyAdd(coefficients[i], length, sum, 0);
        ErasureCode.multiplyAdd(coefficients[i], block, sum, LENGTH_BYTES);
      }
    }
    return target < data ? stripLengthPrefix(sum) : Optional.of(sum);
  }

  /// Returns the length of this row's parity blocks: the longest data block plus its prefix.
  private int parityLength(ByteBuffer... blocks) {
    int longest = 0;
    int parityBytes = -1;
    for (int i = 0; i < present.length; i++) {
      int count = blocks[i].remaining();
      if (present[i] < data) {
        longest = Math.max(longest, count + LENGTH_BYTES);
      } else if (parityBytes >= 0 && parityBytes != count) {
        throw new IllegalArgumentException(
            "parity blocks differ in length: " + parityBytes + " and " + count + " bytes");
      } else {
        parityBytes = count;
      }
    }
    if (parityBytes >= 0 && longest > parityBytes) {
      throw new IllegalArgumentException(
          "data block is longer than its parity block of " + parityBytes + " bytes");
    }
    return parityBytes >= 0 ? parityBytes : longest;
  }

  private static Optional<byte[]> stripLengthPrefix(byte[] sum) {
    int length = sum.length < LENGTH_BYTES ? -1 : ByteBuffer.wrap(sum).getInt();
    if (length < 0 || length > sum.length - LENGTH_BYTES) {
      throw new IllegalArgumentException(
          "invalid reconstructed block length: " + length + " bytes in a row of " + sum.length);
    }
    byte[] block = new byte[length];
    System.arraycopy(sum, LENGTH_BYTES, block, 0, length);
    return length == 0 ? Optional.empty() : Optional.of(block);
  }
}
