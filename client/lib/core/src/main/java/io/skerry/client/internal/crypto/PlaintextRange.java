package io.skerry.client.internal.crypto;

import io.skerry.transport.marshal.ArrayPool;
import java.util.Arrays;

/// The plaintext of one range, or a hole.
public final class PlaintextRange {
  private static final byte[] HOLE = new byte[0];

  private final byte[] bytes;
  private final int skip;
  private final int length;

  /// Whether the array is the caller's destination buffer rather than a pooled one.
  private final boolean inPlace;

  private PlaintextRange(byte[] bytes, int skip, int length, boolean inPlace) {
    this.bytes = bytes;
    this.skip = skip;
    this.length = length;
    this.inPlace = inPlace;
  }

  /// @param bytes a buffer for whole blocks
  /// @param skip number of leading bytes outside the range
  public static PlaintextRange of(byte[] bytes, int skip, int length) {
    return new PlaintextRange(bytes, skip, length, /* inPlace= */ false);
  }

  /// Returns a range that is decrypted directly into the caller's buffer.
  public static PlaintextRange inPlace(byte[] bytes, int offset, int length) {
    return new PlaintextRange(bytes, offset, length, /* inPlace= */ true);
  }

  public static PlaintextRange zeros(int length) {
    return new PlaintextRange(HOLE, 0, length, /* inPlace= */ false);
  }

  /// Returns a decoder that fills this range, starting at its first block.
  public PlaintextBlocks blocks(ChunkCipher cipher) {
    return new PlaintextBlocks(cipher, bytes, inPlace ? skip : 0);
  }

  public int length() {
    return length;
  }

  /// Returns the array to the pool. The range must not be read afterwards.
  public void release(ArrayPool arrays) {
    if (bytes.length > 0 && !inPlace) {
      arrays.release(bytes);
    }
  }

  /// Copies bytes to `target`, unless they were decrypted in place. The caller must stay within
  /// [#length].
  public void copy(int from, byte[] target, int offset, int count) {
    if (bytes.length == 0) {
      Arrays.fill(target, offset, offset + count, (byte) 0);
    } else if (!inPlace) {
      System.arraycopy(bytes, skip + from, target, offset, count);
    }
  }
}
