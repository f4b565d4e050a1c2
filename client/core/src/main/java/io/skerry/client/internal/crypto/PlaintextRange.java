package io.skerry.client.internal.crypto;

import io.skerry.transport.marshal.ArrayPool;
import java.util.Arrays;

/// The plaintext of one range, or a hole.
public final class PlaintextRange {
  private static final byte[] HOLE = new byte[0];

  private final byte[] bytes;
  private final int skip;
  private final int length;

  /// Whether the array is the reader's own.
  private final boolean lent;

  private PlaintextRange(byte[] bytes, int skip, int length, boolean lent) {
    this.bytes = bytes;
    this.skip = skip;
    this.length = length;
    this.lent = lent;
  }

  /// @param bytes of whole blocks
  /// @param skip bytes at the beginning that are not part of the range
  public static PlaintextRange of(byte[] bytes, int skip, int length) {
    return new PlaintextRange(bytes, skip, length, /* lent= */ false);
  }

  /// Will be opened where its reader wants it.
  public static PlaintextRange inPlace(byte[] bytes, int offset, int length) {
    return new PlaintextRange(bytes, offset, length, /* lent= */ true);
  }

  public static PlaintextRange zeros(int length) {
    return new PlaintextRange(HOLE, 0, length, /* lent= */ false);
  }

  /// To be filled with the blocks that the range begins in.
  public PlaintextBlocks blocks(ChunkCipher cipher) {
    return new PlaintextBlocks(cipher, bytes, lent ? skip : 0);
  }

  public int length() {
    return length;
  }

  /// Gives its array up to be used again; nobody may read the range any more.
  public void release(ArrayPool arrays) {
    if (bytes.length > 0 && !lent) {
      arrays.giveBack(bytes);
    }
  }

  /// Copies bytes of the range to where its reader wants them, unless they are there already; the
  /// caller stays within its length.
  public void copy(int from, byte[] target, int offset, int count) {
    if (bytes.length == 0) {
      Arrays.fill(target, offset, offset + count, (byte) 0);
    } else if (!lent) {
      System.arraycopy(bytes, skip + from, target, offset, count);
    }
  }
}
