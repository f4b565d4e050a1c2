package io.skerry.proto.types;

import java.util.Comparator;

/// Identifies a user or user group in every cluster that mirror links connect. Immutable.
///
/// @param home the ID of the cluster in which the account was created
/// @param id the uid or gid there
public record AccountKey(boolean isGroup, String home, int id) implements Comparable<AccountKey> {
  private static final Comparator<AccountKey> ORDER =
      Comparator.comparing(AccountKey::isGroup)
          .thenComparing(AccountKey::home)
          .thenComparingInt(AccountKey::id);

  @Override
  public int compareTo(AccountKey other) {
    return ORDER.compare(this, other);
  }
}
