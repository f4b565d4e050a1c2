package io.skerry.metadata.command.access;

import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.proto.types.AccountKey;
import java.util.Comparator;
import java.util.List;

/// A user or user group as a link carries it, with the sender's IDs. Immutable.
///
/// @param keys the account's origin, then the accounts that were merged with it
/// @param origin an empty site stands for the sender
/// @param gid a user's primary group
/// @param history [AccountHistory#RESERVED] for an account without access to the namespace
/// @param chosenId see `ChosenIds`
public record CarriedAccount(
    int id,
    List<AccountKey> keys,
    LinkedAccount.Origin origin,
    int gid,
    AccountHistory history,
    int chosenId) {
  /// Deletions come first because they free names, and groups before the users that refer to them.
  /// Existing accounts get their IDs before reserved ones do, and a former primary's before the
  /// sender's own.
  public static final Comparator<CarriedAccount> IMPORT_ORDER =
      Comparator.comparing((CarriedAccount it) -> it.history().life() == 0)
          .thenComparing(it -> !it.isDeleted())
          .thenComparing(it -> it.isGroup() == it.isDeleted())
          .thenComparing(it -> it.id() == it.keys().getFirst().id());

  public CarriedAccount {
    keys = List.copyOf(keys);
  }

  /// Creates an account whose ID no administrator chose.
  public CarriedAccount(
      int id, List<AccountKey> keys, LinkedAccount.Origin origin, int gid, AccountHistory history) {
    this(id, keys, origin, gid, history, 0);
  }

  public boolean isGroup() {
    return keys.getFirst().isGroup();
  }

  boolean isDeleted() {
    return history.life() > 0 && !history.exists();
  }
}
