package io.skerry.proto.types;

import java.nio.ByteBuffer;
import java.util.Optional;

/// Makes blocks of one fragment of those at the same place in others. Blocks may differ in length,
/// since some were compressed, and one fragment may end before another: in the code a block counts
/// as its length, four bytes, big-endian, then its bytes, then zeros. Data fragments hold the bytes
/// alone.
public final class StripeRow {
  static final int LENGTH_BYTES = 4;

  private final int data;
  private final int wanted;
  private final int[] present;
  private final int[] factors;

  /// @param wanted fragment whose blocks are to be made
  /// @param present fragments that are there, as many as data fragments, none twice
  public StripeRow(ErasureScheme coding, int wanted, int... present) {
    this.data = coding.data();
    this.wanted = wanted;
    this.present = present.clone();
    this.factors = new ErasureCode(data, coding.parity()).factors(wanted, present);
  }

  /// The block of the wanted fragment.
  ///
  /// @param blocks of the fragments that are there, in their order; one without bytes is none.
  ///   Their arrays must be accessible
  /// @return empty if the fragment has no block here
  /// @throws IllegalArgumentException if these were never blocks of one row
  public Optional<byte[]> block(ByteBuffer... blocks) {
    int bytes = bytes(blocks);
    byte[] sum = new byte[bytes];
    for (int i = 0; i < present.length; i++) {
      ByteBuffer block = blocks[i];
      if (present[i] >= data) {
        ErasureCode.add(factors[i], block, sum, 0);
      } else if (block.hasRemaining()) {
        ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES).putInt(block.remaining()).flip();
        ErasureCode.add(factors[i], length, sum, 0);
        ErasureCode.add(factors[i], block, sum, LENGTH_BYTES);
      }
    }
    return wanted < data ? withoutLength(sum) : Optional.of(sum);
  }

  /// Bytes of a sum of this row: all sums are as long as the longest block with its length.
  private int bytes(ByteBuffer... blocks) {
    int longest = 0;
    int ofSums = -1;
    for (int i = 0; i < present.length; i++) {
      int count = blocks[i].remaining();
      if (present[i] < data) {
        longest = Math.max(longest, count + LENGTH_BYTES);
      } else if (ofSums >= 0 && ofSums != count) {
        throw new IllegalArgumentException("sums of " + ofSums + " and " + count + " bytes");
      } else {
        ofSums = count;
      }
    }
    if (ofSums >= 0 && longest > ofSums) {
      throw new IllegalArgumentException("a block is longer than its sum of " + ofSums + " bytes");
    }
    return ofSums >= 0 ? ofSums : longest;
  }

  private static Optional<byte[]> withoutLength(byte[] sum) {
    int length = sum.length < LENGTH_BYTES ? -1 : ByteBuffer.wrap(sum).getInt();
    if (length < 0 || length > sum.length - LENGTH_BYTES) {
      throw new IllegalArgumentException("a block of " + length + " bytes in " + sum.length);
    }
    byte[] block = new byte[length];
    System.arraycopy(sum, LENGTH_BYTES, block, 0, length);
    return length == 0 ? Optional.empty() : Optional.of(block);
  }
}
