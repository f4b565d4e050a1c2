package io.skerry.metadata.command.access;

import io.skerry.metadata.command.identity.DeleteUser;
import io.skerry.metadata.command.identity.DeleteUserGroup;
import io.skerry.metadata.command.identity.ProviderAccounts;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Applies a partner's changes to one local account. A link never widens what an account may do at
/// its home, and never changes an administrator.
public final class AccountUpdate {
  private final Overlay state;
  private final AccountIndex index;
  private final ImportAccounts command;
  private final boolean home;
  private final List<String> notices = new ArrayList<>();
  private LinkedAccount account;
  private boolean created;

  /// @param account includes the local changes
  AccountUpdate(Overlay state, AccountIndex index, ImportAccounts command, LinkedAccount account) {
    this.state = state;
    this.index = index;
    this.command = command;
    this.account = account;
    this.home = account.hasHome(index.cluster());
  }

  static boolean isAdministrator(StateReader state, User user) {
    Optional<IdentityProvider> provider = state.get(IdentityProvider.singletonKey());
    if (provider.isPresent()
        && ProviderAccounts.of(state, user.name())
            .filter(it -> it.role(provider) == Role.ADMIN)
            .isPresent()) {
      return true;
    }
    return Stream.of(CredentialKind.values())
        .flatMap(kind -> state.scanAll(Credential.of(kind, user.name())).stream())
        .anyMatch(it -> it.role() == Role.ADMIN);
  }

  /// Returns phrases that follow the account's name.
  List<String> notices() {
    return notices;
  }

  LinkedAccount result() {
    return index.current(account);
  }

  boolean exists() {
    return !index.name(account.isGroup(), account.id()).isEmpty();
  }

  private Optional<User> user() {
    return account.isGroup() ? Optional.empty() : index.user(account.id());
  }

  private void put(User user) {
    state.put(user);
    index.reload(state, user.uid(), user.name());
  }

  private void setHistory(AccountHistory history) {
    account = account.withHistory(history);
  }

  private void markSeen() {
    String name = index.name(account.isGroup(), account.id());
    account =
        account.withSeen(
            new LinkedAccount.Seen(name, user().map(User::revokedAtMillis).orElse(0L)));
  }

  /// Notes that the local account is new, and takes the partner's history as it is.
  void created(LinkedAccount.Origin origin) {
    created = true;
    account = account.withOrigin(origin).withHistory(AccountHistory.RESERVED);
    markSeen();
  }

  /// Follows a user that was created again at its home with the same uid, and so another gid.
  void setPrimaryGroup(int gid) {
    user()
        .filter(it -> !home && it.gid() != gid && index.group(it.gid()).isEmpty())
        .map(it ->
            new User(
                it.name(),
                it.uid(),
                gid,
                it.groups(),
                it.revokedAtMillis(),
                it.impersonatedUids(),
                false,
                0))
        .ifPresent(this::put);
  }

  /// Follows a deletion at the partner, as far as that is safe.
  void delete() throws RejectedException {
    Optional<String> obstacle = obstacleToDeletion();
    if (obstacle.isEmpty()) {
      remove();
      return;
    }
    notices.add("was deleted there, but remains here because " + obstacle.get());
  }

  private Optional<String> obstacleToDeletion() {
    if (user().filter(it -> isAdministrator(state, it)).isPresent()) {
      return Optional.of("it is an administrator");
    } else if (isMerged()) {
      return Optional.of("it was merged with a local account");
    }
    boolean used =
        account.isGroup()
            && ((home && index.users().stream().anyMatch(it -> it.gid() == account.id()))
                || DeleteUserGroup.isMapped(state, index.group(account.id()).orElseThrow()));
    return used
        ? Optional.of("it is a primary group or in the identity provider's mapping")
        : Optional.empty();
  }

  private boolean isMerged() {
    return account.keys().size() > 1
        && account.keys().getFirst().home().equals(index.cluster())
        && account.hasHome(command.partner().cluster());
  }

  /// Deletes the local account, if it exists.
  void remove() throws RejectedException {
    Optional<User> user = user();
    if (user.isPresent()) {
      DeleteUser.remove(state, user.get(), command.nowMillis());
      index.reload(state, account.id(), user.get().name());
    } else if (exists()) {
      UserGroup group = index.group(account.id()).orElseThrow();
      for (User member : index.users()) {
        if (member.groups().contains(group.gid())) {
          setGroups(member, member.groups().stream().filter(it -> it != group.gid()).toList());
        }
      }
      DeleteUserGroup.remove(state, group);
      index.reloadGroup(state, group.gid(), group.name());
    }
    markSeen();
  }

  /// Applies what is newer in the partner's history.
  void merge(CarriedAccount sent) throws RejectedException {
    AccountHistory other = sent.history();
    boolean deleted = sent.isDeleted() && other.life() > account.history().life();
    if (exists() == other.exists()) {
      setHistory(account.history().withLife(Math.max(account.history().life(), other.life())));
    }
    if (user().isEmpty()) {
      return;
    }
    if (deleted) {
      // The account that remains must not be usable, and this must happen only once.
      setHistory(account.history().withLife(other.life() + 1));
    }
    if (deleted || other.revokedAtMillis() > account.history().revokedAtMillis()) {
      revoke(other.revokedAtMillis());
    }
    if (other.exists()) {
      mergeGroups(other);
      mergeRanges(other);
    }
  }

  /// Revokes by the local clock, because this cluster issued certificates until now.
  private void revoke(long atMillis) throws RejectedException {
    User user = user().orElseThrow();
    if (!created && isAdministrator(state, user)) {
      notices.add(
          "was revoked there, but is an administrator here; run: "
              + ShellCommand.of("skerry user revoke %s", user.name()));
    } else if (!created) {
      var _ = RevokeUser.revoke(state, user, command.nowMillis());
      index.reload(state, user.uid(), user.name());
      markSeen();
    }
    AccountHistory history = account.history();
    setHistory(history.withRevokedAt(Math.max(atMillis, history.revokedAtMillis())));
  }

  private void mergeGroups(AccountHistory other) {
    User user = user().orElseThrow();
    SortedMap<Integer, Integer> counters = new TreeMap<>(account.history().memberships());
    Set<Integer> gids = new LinkedHashSet<>(user.groups());
    for (Map.Entry<Integer, Integer> sent : other.memberships().entrySet()) {
      Optional<UserGroup> group = sharedGroup(sent.getKey());
      boolean member = AccountHistory.isOn(sent.getValue());
      if (group.isEmpty() || sent.getValue() <= counters.getOrDefault(group.get().gid(), 0)) {
        continue;
      }
      int gid = group.get().gid();
      boolean changes = member != gids.contains(gid);
      if (changes
          && !created
          && (isAdministrator(state, user) || (member && home && isHomeGroup(gid)))) {
        notices.add(
            "was %s group %s there, but not here; to confirm it, run: %s"
                .formatted(
                    member ? "added to" : "removed from",
                    group.get().name(),
                    ShellCommand.of("skerry user groups %s", user.name())));
        // A refused addition is undone at the partner; a refused removal stays in effect there.
        if (member) {
          counters.put(gid, sent.getValue() + 1);
        }
        continue;
      }
      counters.put(gid, sent.getValue());
      if (member) {
        gids.add(gid);
      } else {
        gids.remove(gid);
      }
    }
    setHistory(account.history().withMemberships(counters));
    setGroups(user, List.copyOf(gids));
  }

  /// Returns the local group for a gid of the partner, if the partner may change its members.
  private Optional<UserGroup> sharedGroup(int sent) {
    return sent == 0
        ? index.group(0)
        : index
            .find(command.groups().getOrDefault(sent, List.of()))
            .filter(it -> it.partners().contains(command.partner().cluster()))
            .flatMap(it -> index.group(it.id()));
  }

  private boolean isHomeGroup(int gid) {
    return index.get(true, gid).map(it -> it.hasHome(index.cluster())).orElse(true);
  }

  private void setGroups(User user, List<Integer> gids) {
    if (gids.equals(user.groups())) {
      return;
    }
    put(user.withGroups(gids));
    // The provider's next response recomputes the groups from the manual ones and the mapping.
    ProviderAccounts.of(state, user.name())
        .map(row ->
            row.withManualGroups(
                gids.stream()
                    .filter(it -> row.manualGroups().contains(it) || !user.groups().contains(it))
                    .toList()))
        .ifPresent(state::put);
  }

  /// The ranges of a merged account are in the local numbering, so the partner's do not apply.
  private void mergeRanges(AccountHistory other) {
    AccountHistory own = account.history();
    int order = Integer.compare(other.rangesVersion(), own.rangesVersion());
    if (isMerged()
        || order < 0
        || (order == 0 && (home || !account.hasHome(command.partner().cluster())))) {
      return;
    }
    if (!created
        && !other.ranges().equals(own.ranges())
        && (isAdministrator(state, user().orElseThrow())
            || (home && !covers(own.ranges(), other.ranges())))) {
      notices.add("may impersonate other uids there than here; see: skerry user list");
      setHistory(own.withRanges(other.rangesVersion() + 1, own.ranges()));
      return;
    }
    setHistory(own.withRanges(other.rangesVersion(), other.ranges()));
    User user = user().orElseThrow();
    if (!user.impersonatedUids().equals(other.ranges())) {
      put(user.withImpersonatedUids(other.ranges()));
    }
  }

  /// Returns whether changing the ranges from `outer` to `inner` only narrows them.
  public static boolean covers(List<IdRange> outer, List<IdRange> inner) {
    return inner.stream()
        .allMatch(it ->
            outer.stream()
                .anyMatch(range -> range.contains(it.first()) && range.contains(it.last())));
  }
}
