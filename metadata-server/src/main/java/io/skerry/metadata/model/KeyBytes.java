package io.skerry.metadata.model;

import java.util.Arrays;

/// Builds big-endian row keys.
final class KeyBytes {
  private byte[] bytes;
  private int length;

  KeyBytes() {
    this(24);
  }

  /// For hot paths: an exact capacity avoids a copy in {@link #build}.
  KeyBytes(int capacity) {
    bytes = new byte[capacity];
  }

  KeyBytes int32(int value) {
    ensureCapacity(4);
    for (int shift = 24; shift >= 0; shift -= 8) {
      bytes[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  KeyBytes int64(long value) {
    return int32((int) (value >>> 32)).int32((int) value);
  }

  KeyBytes raw(byte[] tail) {
    ensureCapacity(tail.length);
    System.arraycopy(tail, 0, bytes, length, tail.length);
    length += tail.length;
    return this;
  }

  byte[] build() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  private void ensureCapacity(int extraBytes) {
    if (length + extraBytes > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + extraBytes));
    }
  }
}
