package io.skerry.metadata.command.withdrawal;

import io.skerry.metadata.command.cluster.RevokeNode;
import io.skerry.metadata.command.identity.CredentialTree;
import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.DeleteUserGroup;
import io.skerry.metadata.command.identity.ProviderAccounts;
import io.skerry.metadata.command.identity.ProviderReplay;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.NamespaceRole;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Lowers the access in the root group to what entries of a withdrawal log allow. Never grants
/// anything. For one command.
public final class WithdrawalReplay {
  /// The order in which to apply entries: first those that others consult, and last the deletions
  /// of user groups, which must no longer be in use.
  public static final Comparator<Withdrawal> ORDER =
      Comparator.comparingInt(it ->
          switch (it.fact()) {
            case AccessFact.Account account when account.exists() -> 0;
            case AccessFact.ProviderClaims _ -> 0;
            case AccessFact.Account account when account.isGroup() -> 2;
            default -> 1;
          });

  private final Overlay state;
  private final long nowMillis;
  private final ProviderReplay provider;
  private @Nullable CredentialTree credentials;

  public WithdrawalReplay(Overlay state, long nowMillis) {
    this.state = state;
    this.nowMillis = nowMillis;
    this.provider = new ProviderReplay(state, nowMillis);
  }

  public CredentialTree credentials() {
    if (credentials == null) {
      credentials = new CredentialTree(state);
    }
    return credentials;
  }

  public void apply(Withdrawal entry) throws RejectedException {
    switch (entry.fact()) {
      // Permission checks look it up in the log.
      case AccessFact.ShareEnded _ -> {}
      case AccessFact.CredentialEnded it -> credentials().end(state, it, nowMillis);
      case AccessFact.UserRevoked it -> revoke(it);
      case AccessFact.Account it -> delete(it, entry.stamp());
      case AccessFact.Membership it -> leave(it);
      case AccessFact.Impersonation it -> narrow(it);
      case AccessFact.Grant it -> lower(it);
      case AccessFact.Links it ->
          changeRoles(
              it.namespace(),
              it.name(),
              roles -> roles.withLinksAllowed(roles.linksAllowed() && it.allowed()));
      case AccessFact.NodeRevoked it -> revoke(it);
      case AccessFact.ProviderClaims it -> provider.apply(it);
      case AccessFact.ProviderRule it -> provider.apply(it);
      case AccessFact.Provider it -> provider.apply(it);
      case AccessFact.KeyChange it ->
          state.put(state.rollback().withLost(new RevocationEntry(0, entry.stamp(), it.command())));
    }
  }

  /// Leaves the credentials that the user has obtained anew since.
  private void revoke(AccessFact.UserRevoked fact) throws RejectedException {
    User user = state.get(User.key(fact.user())).orElse(null);
    if (user == null || user.revokedAtMillis() >= fact.atMillis()) {
      return;
    }
    state.put(user.revokedAt(fact.atMillis()));
    provider.block(fact);
    for (CredentialKind kind : CredentialKind.values()) {
      for (Credential row : state.scanAll(Credential.of(kind, user.name()))) {
        if (row.createdAtMillis() <= fact.atMillis()) {
          credentials().endOwn(state, row, nowMillis);
        }
      }
    }
    RevokeUser.cancelInvitations(state, user.name());
  }

  private void revoke(AccessFact.NodeRevoked fact) throws RejectedException {
    for (Node node : state.scanAll(Node.all())) {
      if (node.name().equals(fact.name())
          && !node.isRemoved()
          && node.revokedAtMillis() < fact.atMillis()) {
        var _ = new RevokeNode(node.id(), fact.atMillis()).execute(state);
      }
    }
  }

  /// The account may have had another ID when it was deleted, so its name decides.
  private void delete(AccessFact.Account fact, long stamp) throws RejectedException {
    if (fact.exists()) {
      return;
    }
    Optional<Integer> id = idOf(fact.isGroup(), fact.name());
    if (id.isEmpty()) {
      // It was created after the backup, and its ID must not pass to another account.
      var row =
          new DeletedAccount(fact.isGroup(), fact.id(), fact.name(), fact.isGroup() ? 0 : stamp);
      if (state.get(row.key()).isEmpty()) {
        state.put(row);
      }
    } else if (!wasCreatedAfter(fact, id.get(), stamp)) {
      if (fact.isGroup()) {
        deleteGroup(new UserGroup(fact.name(), id.get()));
      } else {
        DeleteUser.remove(state, state.get(User.key(fact.name())).orElseThrow(), nowMillis);
      }
    }
  }

  private boolean wasCreatedAfter(AccessFact.Account deleted, int id, long stamp) {
    var created = new AccessFact.Account(deleted.isGroup(), deleted.name(), id, true);
    return WithdrawalLog.latest(state, created.subject())
        .filter(it -> it.fact().equals(created) && it.stamp() >= stamp)
        .isPresent();
  }

  private void deleteGroup(UserGroup group) {
    List<User> users = state.scanAll(User.all());
    if (users.stream().noneMatch(it -> it.gid() == group.gid())
        && !DeleteUserGroup.isMapped(state, group)) {
      users.forEach(user -> leave(user, group.gid()));
      DeleteUserGroup.remove(state, group);
    }
  }

  private void leave(AccessFact.Membership fact) {
    Optional<User> user = state.get(User.key(fact.user()));
    if (!fact.member() && user.isPresent()) {
      idOf(true, fact.group()).ifPresent(gid -> leave(user.get(), gid));
    }
  }

  private void leave(User user, int gid) {
    if (user.groups().contains(gid)) {
      state.put(user.withGroups(without(user.groups(), gid)));
      ProviderAccounts.of(state, user.name())
          .ifPresent(it -> state.put(it.withManualGroups(without(it.manualGroups(), gid))));
    }
  }

  private static List<Integer> without(List<Integer> gids, int gid) {
    return gids.stream().filter(it -> it != gid).toList();
  }

  private void narrow(AccessFact.Impersonation fact) {
    state
        .get(User.key(fact.user()))
        .map(user ->
            user.withImpersonatedUids(
                user.impersonatedUids().stream()
                    .flatMap(own -> fact.ranges().stream().flatMap(it -> own.overlap(it).stream()))
                    .distinct()
                    .toList()))
        .ifPresent(state::put);
  }

  private void lower(AccessFact.Grant fact) {
    changeRoles(
        fact.namespace(),
        fact.name(),
        roles -> fact.role().includes(roleOf(roles, fact)) ? roles : withRole(roles, fact));
  }

  /// Returns the role that the subject of a fact has now.
  public NamespaceRole roleOf(Roles roles, AccessFact.Grant fact) {
    return fact.account().isEmpty()
        ? roles.defaultRole()
        : idOf(fact.isGroup(), fact.account())
            .map(id -> fact.isGroup() ? roles.groups().get(id) : roles.users().get(id))
            .orElse(NamespaceRole.NONE);
  }

  private Roles withRole(Roles roles, AccessFact.Grant fact) {
    if (fact.account().isEmpty()) {
      return roles.withDefaultRole(fact.role());
    }
    int id = idOf(fact.isGroup(), fact.account()).orElseThrow();
    return fact.isGroup() ? roles.withGroup(id, fact.role()) : roles.withUser(id, fact.role());
  }

  private void changeRoles(int id, String name, UnaryOperator<Roles> change) {
    Namespace row = state.get(Namespace.key(id)).filter(it -> it.name().equals(name)).orElse(null);
    if (row != null && !change.apply(row.roles()).equals(row.roles())) {
      var _ = Namespaces.update(state, row.withRoles(change.apply(row.roles())));
    }
  }

  private Optional<Integer> idOf(boolean isGroup, String name) {
    return isGroup
        ? state.get(UserGroup.key(name)).map(UserGroup::gid)
        : state.get(User.key(name)).map(User::uid);
  }
}
