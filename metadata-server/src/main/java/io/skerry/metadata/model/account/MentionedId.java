package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// A uid or gid that the owner, group or ACL of a file has mentioned (ADR 0067). Stored in the
/// file's data group until its namespace is deleted.
public record MentionedId(int namespace, boolean isGroup, int id) implements Row {
  public static RowRange<MentionedId> all() {
    return RowRange.all(Table.MENTIONED_ID);
  }

  @Override
  public RowKey<MentionedId> key() {
    return new KeyBytes().int32(namespace).int8(isGroup ? 1 : 0).int32(id).key(Table.MENTIONED_ID);
  }
}
