package io.skerry.metadata.model;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.util.Arrays;

/// Builds big-endian row keys.
public final class KeyBytes {
  private byte[] bytes;
  private int length;

  public KeyBytes() {
    this(24);
  }

  /// For hot paths: an exact capacity avoids a copy in {@link #build}.
  public KeyBytes(int capacity) {
    bytes = new byte[capacity];
  }

  public KeyBytes int8(int value) {
    ensureCapacity(1);
    bytes[length++] = (byte) value;
    return this;
  }

  public KeyBytes int32(int value) {
    ensureCapacity(4);
    for (int shift = 24; shift >= 0; shift -= 8) {
      bytes[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  public KeyBytes int64(long value) {
    return int32((int) (value >>> 32)).int32((int) value);
  }

  public KeyBytes inode(int namespace, InodeId id) {
    return int32(namespace).int64(id.value());
  }

  public KeyBytes chunk(ChunkId id) {
    return int64(id.high()).int64(id.low());
  }

  public KeyBytes raw(byte[] tail) {
    ensureCapacity(tail.length);
    System.arraycopy(tail, 0, bytes, length, tail.length);
    length += tail.length;
    return this;
  }

  public <R extends Row> RowKey<R> key(Table table) {
    return new RowKey<>(table, build());
  }

  /// Returns the range of rows that have these bytes as a prefix.
  public <R extends Row> RowRange<R> range(Table table) {
    return RowRange.all(table, build());
  }

  public byte[] build() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  private void ensureCapacity(int extraBytes) {
    if (length + extraBytes > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + extraBytes));
    }
  }

  /// Reads a big-endian number of `width` bytes.
  public static long read(byte[] key, int offset, int width) {
    long value = 0;
    for (int i = offset; i < offset + width; i++) {
      value = (value << Byte.SIZE) | (key[i] & 0xff);
    }
    return value;
  }
}
