package io.skerry.metadata.codec;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A change as it appears in the Raft log. The leader encodes each row once, and all replicas store
/// the same bytes.
///
/// @param key the row's key within its table
/// @param body the encoded row for a put; empty for a delete; the exclusive end key for a range
///   delete
/// @param row the decoded body, if it is already available
@SuppressWarnings("ArrayRecordComponent") // compared by content below
public record EncodedChange(
    Table table, byte[] key, byte[] body, boolean delete, @Nullable Row row) {
  public EncodedChange(Table table, byte[] key, byte[] body, boolean delete) {
    this(table, key, body, delete, null);
  }

  public boolean isRangeDelete() {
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
