package io.skerry.metadata.command.access;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.rules.account.MentionedIds;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.AccountKey;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Applies a batch of a partner's accounts, in [CarriedAccount#IMPORT_ORDER]. Idempotent. What
/// cannot be applied as sent is described in the outcome's step errors, and fails nothing.
///
/// @param groups the keys of the partner's groups by its gids, for the users in the batch
/// @param mentioned the IDs in all namespaces but the partner's replicas, whose IDs are its own
public record ImportAccounts(
    long nowMillis,
    Partner partner,
    List<CarriedAccount> accounts,
    Map<Integer, List<AccountKey>> groups,
    MentionedIds mentioned)
    implements Command {

  /// The cluster that sent the accounts.
  ///
  /// @param site its name
  /// @param merged accepts the names under which an administrator has declared a local account and
  ///   the partner's to be the same
  /// @param oneWay whether this cluster has only replicas of the partner's namespaces, whose files
  ///   the links can give other owners
  public record Partner(String cluster, String site, Predicate<String> merged, boolean oneWay) {}

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    AccountImporter importer = new AccountImporter(state, this);
    for (CarriedAccount account : accounts) {
      importer.apply(account);
    }
    return new Outcome.Done(List.of(), List.of(), importer.notices());
  }
}
