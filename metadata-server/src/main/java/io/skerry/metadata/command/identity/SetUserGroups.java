package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Sets a user's supplementary groups. Needs no cluster map update, because every request resolves
/// the caller's user groups in the root group.
///
/// @param groups user group names, which replace the previous ones except those that the identity
///   provider's mapping grants
public record SetUserGroups(Caller caller, String name, List<String> groups)
    implements ClientCommand.Administration {
  public SetUserGroups {
    groups = List.copyOf(groups);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    User user =
        state
            .get(User.key(name))
            .filter(row -> !row.isMirror())
            .orElseThrow(() -> notFound("No such user: " + name));
    List<Integer> gids = resolveGids(state, groups);
    Optional<ProviderAccount> account = ProviderAccounts.of(state, name);
    if (account.isPresent() && state.get(ImportedProviderAccount.key(name)).isEmpty()) {
      ProviderAccounts.put(state, account.get().withManualGroups(gids));
    } else {
      state.put(user.withGroups(gids));
    }
    return Outcome.done();
  }

  /// Resolves user group names to gids, dropping duplicates.
  static List<Integer> resolveGids(Overlay state, List<String> groups) throws RejectedException {
    List<Integer> gids = new ArrayList<>();
    for (String group : new LinkedHashSet<>(groups)) {
      UserGroup row =
          state.get(UserGroup.key(group)).orElseThrow(() -> notFound("No such group: " + group));
      gids.add(row.gid());
    }
    return gids;
  }
}
