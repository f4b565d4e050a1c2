package io.skerry.metadata.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Writes the bytes of keys, big-endian.
final class KeyBytes {
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes;
  private int length;

  KeyBytes() {
    this(24);
  }

  /// For keys that every command makes: with their length they are not copied.
  KeyBytes(int capacity) {
    bytes = new byte[capacity];
  }

  KeyBytes int32(int value) {
    room(Integer.BYTES);
    INTS.set(bytes, length, value);
    length += Integer.BYTES;
    return this;
  }

  KeyBytes int64(long value) {
    return int32((int) (value >>> 32)).int32((int) value);
  }

  KeyBytes raw(byte[] tail) {
    room(tail.length);
    System.arraycopy(tail, 0, bytes, length, tail.length);
    length += tail.length;
    return this;
  }

  byte[] done() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  private void room(int more) {
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
    }
  }
}
