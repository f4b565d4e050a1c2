package io.skerry.metadata.model.account;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.nio.charset.StandardCharsets;

/// A group of users.
public record UserGroup(String name, int gid) implements Row {

  public static RowKey<UserGroup> key(String name) {
    return new KeyBytes().raw(name.getBytes(StandardCharsets.UTF_8)).key(Table.USER_GROUP);
  }

  public static RowRange<UserGroup> all() {
    return RowRange.all(Table.USER_GROUP);
  }

  @Override
  public RowKey<UserGroup> key() {
    return key(name);
  }
}
