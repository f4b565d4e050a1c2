package io.skerry.metadata.model;

import io.skerry.proto.types.Name;
import java.util.Arrays;

/// A contiguous range of rows in one table, from a start key to the end of a prefix.
///
/// @param prefix the common prefix of all keys in the range
/// @param from the inclusive start key, at or after the prefix
@SuppressWarnings("ArrayRecordComponent") // the arrays are never mutated
public record RowRange<R extends Row>(Table table, byte[] prefix, byte[] from) {
  /// Returns the range of all rows of a table.
  public static <R extends Row> RowRange<R> all(Table table) {
    return all(table, new byte[0]);
  }

  /// Returns the range of all rows with the prefix.
  public static <R extends Row> RowRange<R> all(Table table, byte[] prefix) {
    return new RowRange<>(table, prefix, prefix);
  }

  /// Returns the range of a namespace's rows in a table whose keys start with the namespace.
  public static <R extends Row> RowRange<R> inNamespace(Table table, int namespace) {
    return new KeyBytes().int32(namespace).range(table);
  }

  /// Returns the range of rows with the same prefix that sort after `key`.
  public RowRange<R> after(RowKey<R> key) {
    byte[] next = Arrays.copyOf(key.bytes(), key.bytes().length + 1);
    return new RowRange<>(table, prefix, next);
  }

  /// Returns the range of rows with the same prefix that starts at `key`.
  public RowRange<R> startingAt(RowKey<R> key) {
    return new RowRange<>(table, prefix, key.bytes());
  }

  /// Returns the range of rows whose keys continue, after the prefix, with at least these bytes.
  public RowRange<R> fromSuffix(byte[] suffix) {
    return new RowRange<>(table, prefix, new KeyBytes().raw(prefix).raw(suffix).build());
  }

  /// Skips the rows up to and including a name. In each key, the prefix must be followed by a name
  /// that ends with the key or with NUL.
  public RowRange<R> afterName(Name name) {
    return new RowRange<>(
        table, prefix, new KeyBytes().raw(prefix).raw(name.utf8()).int8(1).build());
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, from) >= 0
        && key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
