package io.skerry.metadata.model;

import java.util.Arrays;
import java.util.HexFormat;

/// The key of a row: a table and bytes that define the scan order. Built by the rows' `key`
/// methods. All layouts are big-endian and fixed-width, except for a trailing name.
///
/// @param <R> the row type
// The bytes are never mutated and are compared by content. R types the result of a lookup.
@SuppressWarnings("UnusedTypeParameter")
public final class RowKey<R extends Row> implements Comparable<RowKey<?>> {
  /// 2^64 divided by the golden ratio.
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private final Table table;
  private final byte[] bytes;

  /// Cached because each key is looked up in several maps.
  private final int hash;

  public RowKey(Table table, byte[] bytes) {
    this.table = table;
    this.bytes = bytes;
    this.hash = hash(table, bytes);
  }

  public Table table() {
    return table;
  }

  public byte[] bytes() {
    return bytes;
  }

  @Override
  public int compareTo(RowKey<?> other) {
    int byTable = table.compareTo(other.table);
    return byTable != 0 ? byTable : Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RowKey<?> key && table == key.table && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /// Knuth's multiplicative hash, four bytes at a time. Most keys contain sequential IDs, which
  /// collide under the usual multiplier of 31.
  private static int hash(Table table, byte[] bytes) {
    long hash = (table.number() + 1) * GOLDEN;
    int offset = 0;
    for (; offset <= bytes.length - Integer.BYTES; offset += Integer.BYTES) {
      int word =
          (bytes[offset] << 24)
              + (bytes[offset + 1] << 16)
              + (bytes[offset + 2] << 8)
              + bytes[offset + 3];
      hash = (hash + word) * GOLDEN;
    }
    for (; offset < bytes.length; offset++) {
      hash = (hash + bytes[offset]) * GOLDEN;
    }
    return (int) (hash >>> Integer.SIZE);
  }

  @Override
  public String toString() {
    return table.name() + ':' + HexFormat.of().formatHex(bytes);
  }
}
