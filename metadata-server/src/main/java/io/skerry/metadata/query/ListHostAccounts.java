package io.skerry.metadata.query;

import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.account.ChosenIds;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Lists the IDs that are or were in use in the root group, as the machines at the caller's home
/// know their accounts. That home differs from this cluster after a mirror's failover.
public record ListHostAccounts(int callerUid) {
  /// @param claimedId what the caller sends to impersonate the account
  /// @param name empty if no account of such a machine stands for it
  /// @param chosenId see [ChosenIds]
  public record Account(boolean isGroup, int id, int claimedId, String name, int chosenId) {}

  public List<Account> execute(StateReader root) {
    String cluster = root.clusterIdentity().cluster();
    String home =
        root.get(LinkedAccount.key(false, callerUid))
            .map(it -> it.keys().getFirst().home())
            .orElse(cluster);
    List<Account> accounts = new ArrayList<>();
    for (boolean isGroup : List.of(false, true)) {
      names(root, isGroup)
          .forEach((id, name) -> {
            int chosen = ChosenIds.of(root, isGroup, id);
            accounts.add(
                home.equals(cluster)
                    ? new Account(isGroup, id, id, name, chosen == id ? id : 0)
                    : atHome(root, home, new Account(isGroup, id, id, name, chosen)));
          });
    }
    return accounts;
  }

  private static Account atHome(StateReader root, String home, Account local) {
    Optional<LinkedAccount> linked = root.get(LinkedAccount.key(local.isGroup(), local.id()));
    return linked.stream()
        .flatMap(it -> it.keys().stream())
        .filter(key -> key.home().equals(home))
        .findFirst()
        .map(key ->
            new Account(
                local.isGroup(),
                local.id(),
                key.id(),
                local.name().isEmpty() ? "" : linked.orElseThrow().origin().name(),
                local.chosenId()))
        .orElse(new Account(local.isGroup(), local.id(), 0, "", 0));
  }

  /// A deleted user keeps a name that is not in use again, so that a mount is refused that user.
  private static Map<Integer, String> names(StateReader root, boolean isGroup) {
    Map<Integer, String> names = new TreeMap<>();
    root.scanAll(LinkedAccount.of(isGroup)).forEach(it -> names.put(it.id(), ""));
    if (isGroup) {
      root.scanAll(DeletedAccount.groups()).forEach(it -> names.put(it.id(), ""));
      root.scanAll(UserGroup.all()).forEach(it -> names.put(it.gid(), it.name()));
    } else {
      for (DeletedAccount it : root.scanAll(DeletedAccount.users())) {
        names.put(it.id(), root.get(User.key(it.name())).isPresent() ? "" : it.name());
      }
      root.scanAll(User.all()).forEach(it -> names.put(it.uid(), it.name()));
    }
    names.remove(0);
    return names;
  }
}
