package io.skerry.metadata.codec;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One change as the log carries it. The row is encoded once, by the leader; every replica stores
/// the same bytes.
///
/// @param key of the row in its table
/// @param body the encoded row; empty for a removal, or the key up to which all rows go, which
///   stays
/// @param row what the body says, where that is known without decoding it
@SuppressWarnings("ArrayRecordComponent") // compared by content below
public record EncodedChange(
    Table table, byte[] key, byte[] body, boolean delete, @Nullable Row row) {
  public EncodedChange(Table table, byte[] key, byte[] body, boolean delete) {
    this(table, key, body, delete, null);
  }

  /// Whether rows up to another key go, too.
  public boolean range() {
    return delete && body.length > 0;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof EncodedChange change
        && table == change.table
        && delete == change.delete
        && Arrays.equals(key, change.key)
        && Arrays.equals(body, change.body);
  }

  @Override
  public int hashCode() {
    return 31 * table.number() + Arrays.hashCode(key);
  }

  @Override
  public String toString() {
    return (delete ? "Delete[" : "Put[") + table + ", " + body.length + " bytes]";
  }
}
