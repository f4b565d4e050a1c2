package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// The permanent record of a deleted user or user group (ADR 0041). It keeps the ID from being
/// assigned automatically, and a user's certificates revoked.
///
/// @param id the uid or gid
/// @param revokedAtMillis certificates issued up to this time are rejected; 0 for a group
public record DeletedAccount(boolean isGroup, int id, String name, long revokedAtMillis)
    implements Row {
  public static DeletedAccount of(UserGroup group) {
    return new DeletedAccount(true, group.gid(), group.name(), 0);
  }

  public static RowRange<DeletedAccount> users() {
    return prefix(false).range(Table.DELETED_ACCOUNT);
  }

  public static RowRange<DeletedAccount> groups() {
    return prefix(true).range(Table.DELETED_ACCOUNT);
  }

  private static KeyBytes prefix(boolean isGroup) {
    return new KeyBytes().int8(isGroup ? 1 : 0);
  }

  @Override
  public RowKey<DeletedAccount> key() {
    return prefix(isGroup)
        .int32(id)
        .raw(name.getBytes(StandardCharsets.UTF_8))
        .key(Table.DELETED_ACCOUNT);
  }
}
