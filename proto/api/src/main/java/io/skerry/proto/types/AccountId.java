package io.skerry.proto.types;

import java.util.List;

/// A uid or gid that is taken in one cluster. Immutable.
///
/// @param name empty if the account was deleted, or the ID is only reserved for another cluster
/// @param keys the account's origin, then the accounts that were merged with it; not empty
public record AccountId(int id, String name, List<AccountKey> keys) {
  public AccountId {
    keys = List.copyOf(keys);
  }

  public AccountKey origin() {
    return keys.get(0);
  }

  public boolean isGroup() {
    return origin().isGroup();
  }
}
