package io.skerry.metadata.group;

import io.skerry.metadata.command.identity.ProviderAccounts;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The users, user groups and mirror identities in a [RootGroupSnapshot]. Immutable.
public final class AccountDirectory {
  /// The uid and gid of gateways, which own no files.
  private static final int NOBODY = 65_534;

  private final Map<String, User> users = new TreeMap<>();
  private final Map<String, User> mirrorIdentities = new TreeMap<>();
  private final Optional<IdentityProvider> provider;
  private final Map<String, ProviderAccount> providerAccounts = new HashMap<>();
  private final Map<String, ImportedProviderAccount> importedProviderAccounts = new TreeMap<>();
  private final Map<String, Long> revokedUsers = new TreeMap<>();
  private final Map<String, Long> deletedUsers = new HashMap<>();
  private final Set<Integer> deletedUids = new HashSet<>();
  private final Set<Integer> changingUids = new HashSet<>();
  private final Map<Integer, LinkedAccount> linkedUsers = new HashMap<>();
  private final Map<Integer, LinkedAccount> linkedGroups = new HashMap<>();
  private final Map<AccountKey, Integer> linkedIds = new HashMap<>();
  private final List<AccessExchange> accessExchanges;
  private final Set<Integer> deletedGids = new HashSet<>();
  private final Map<Integer, User> usersByUid = new HashMap<>();
  private final Map<String, UserGroup> groups = new TreeMap<>();
  private final Map<Integer, String> groupNames = new HashMap<>();

  AccountDirectory(StateReader state) {
    List<User> accounts = state.scanAll(User.all());
    accounts.forEach(user -> (user.isMirror() ? mirrorIdentities : users).put(user.name(), user));
    users.values().forEach(user -> usersByUid.put(user.uid(), user));
    for (UserGroup group : state.scanAll(UserGroup.all())) {
      groups.put(group.name(), group);
      groupNames.put(group.gid(), group.name());
    }
    loadRevocations(state, accounts);
    state.scanAll(LinkedAccount.all()).forEach(this::addLinked);
    accessExchanges = List.copyOf(state.scanAll(AccessExchange.all()));
    provider = state.get(IdentityProvider.singletonKey());
    state.scanAll(ProviderAccount.all()).stream()
        .filter(row -> !row.user().isEmpty())
        .forEach(row -> providerAccounts.put(row.user(), row));
    state
        .scanAll(ImportedProviderAccount.all())
        .forEach(row -> importedProviderAccounts.put(row.user(), row));
  }

  private void addLinked(LinkedAccount account) {
    (account.isGroup() ? linkedGroups : linkedUsers).put(account.id(), account);
    account.keys().forEach(key -> linkedIds.put(key, account.id()));
  }

  private void loadRevocations(StateReader state, List<User> accounts) {
    for (DeletedAccount user : state.scanAll(DeletedAccount.users())) {
      deletedUsers.merge(user.name(), user.revokedAtMillis(), Math::max);
      deletedUids.add(user.id());
    }
    deletedUsers.remove(""); // uids that their users have exchanged for others
    state.scanAll(Counter.of(Counter.Kind.FORMER_UID)).forEach(it -> changingUids.add(it.scope()));
    state.scanAll(DeletedAccount.groups()).forEach(group -> deletedGids.add(group.id()));
    revokedUsers.putAll(deletedUsers);
    accounts.stream()
        .filter(user -> user.revokedAtMillis() > 0)
        .forEach(user -> revokedUsers.put(user.name(), user.revokedAtMillis()));
  }

  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  /// Looks up the user or mirror identity that a client's certificate names. A gateway has only a
  /// device, and gets an account without privileges.
  public Optional<User> account(Role role, String name) {
    return role == Role.GATEWAY
        ? Optional.of(new User(name, NOBODY, NOBODY, List.of()))
        : Optional.ofNullable((role == Role.MIRROR ? mirrorIdentities : users).get(name));
  }

  /// Returns the other users who may be known as `name` at a mirror partner. A colliding name gets
  /// a suffix, as in `NAME.SITE`, and the first administrators are merged whatever their names.
  public List<String> namesAtOtherSites(String name) {
    return users.values().stream()
        .filter(it -> !it.name().equals(name))
        .filter(it ->
            it.uid() == 0 || it.name().startsWith(name + '.') || name.startsWith(it.name() + '.'))
        .map(User::name)
        .toList();
  }

  public Optional<IdentityProvider> provider() {
    return provider;
  }

  /// Returns a user's link to the identity provider; empty for a local account.
  public Optional<ProviderAccount> providerAccount(String user) {
    return Optional.ofNullable(providerAccounts.get(user));
  }

  public List<ProviderAccount> providerAccounts() {
    return List.copyOf(providerAccounts.values());
  }

  public Optional<ImportedProviderAccount> importedProviderAccount(String user) {
    return Optional.ofNullable(importedProviderAccounts.get(user));
  }

  public List<ImportedProviderAccount> importedProviderAccounts() {
    return List.copyOf(importedProviderAccounts.values());
  }

  /// Returns why the identity provider or a change of uid suspends a user, if one does.
  Optional<String> suspension(Role role, String user, long nowMillis) {
    Optional<ProviderAccount> own = providerAccount(user);
    return own.flatMap(it -> ProviderAccounts.suspension(it, provider, role, nowMillis))
        .or(() ->
            importedProviderAccount(user).flatMap(it -> it.suspension(own.isPresent(), nowMillis)))
        .or(() -> uidChange(user));
  }

  private Optional<String> uidChange(String name) {
    return changingUids.isEmpty()
        ? Optional.empty()
        : user(name)
            .filter(it -> changingUids.contains(it.uid()))
            .map(it ->
                "the uid of "
                    + name
                    + " is being changed; if that was interrupted, an administrator repeats: "
                    + ShellCommand.of(
                        "skerry user set-uid %s %s", name, Integer.toUnsignedString(it.uid())));
  }

  /// Includes revoked identities.
  public List<User> mirrorIdentities() {
    return List.copyOf(mirrorIdentities.values());
  }

  /// Returns whether users and user groups are unchanged since an earlier snapshot.
  public boolean hasSameUsers(AccountDirectory earlier) {
    return users.equals(earlier.users) && groups.equals(earlier.groups);
  }

  public List<User> users() {
    return List.copyOf(users.values());
  }

  /// Returns the time of the last revocation or deletion in epoch milliseconds, by user name.
  public Map<String, Long> revokedUsers() {
    return Collections.unmodifiableMap(revokedUsers);
  }

  /// Like [#revokedUsers], for deletions only. A name may be in use again.
  public Map<String, Long> deletedUsers() {
    return Collections.unmodifiableMap(deletedUsers);
  }

  /// Returns whether the uid belonged to a deleted user and has not been assigned again.
  public boolean isDeletedUid(int uid) {
    return deletedUids.contains(uid) && !usersByUid.containsKey(uid);
  }

  /// Returns the record of a uid or gid that a mirror link has exported, imported or reserved.
  public Optional<LinkedAccount> linkedAccount(boolean isGroup, int id) {
    return Optional.ofNullable((isGroup ? linkedGroups : linkedUsers).get(id));
  }

  /// Returns the local ID of an account that a mirror link has exported, imported or reserved.
  public Optional<Integer> linkedId(AccountKey key) {
    return Optional.ofNullable(linkedIds.get(key));
  }

  /// Returns the site name of a cluster whose users were imported, or else its ID.
  public String siteOfHome(String home) {
    return linkedUsers.values().stream()
        .filter(it -> it.keys().getFirst().home().equals(home))
        .map(it -> it.origin().site())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse(home);
  }

  /// Returns whether a mirror link has exported or imported any user.
  public boolean hasLinkedUsers() {
    return !linkedUsers.isEmpty();
  }

  /// Returns when a user was last revoked, by the clock of the cluster that decided it. An imported
  /// revocation takes effect here later than that.
  public long originalRevocationMillis(User user) {
    return linkedAccount(false, user.uid())
        .filter(it -> it.seen().revokedAtMillis() >= user.revokedAtMillis())
        .map(it -> it.history().revokedAtMillis())
        .orElse(user.revokedAtMillis());
  }

  /// Returns what one side of a mirror link has exported and imported.
  public AccessExchange accessExchange(int namespace, String link) {
    return AccessExchange.orEmpty(
        accessExchanges.stream()
            .filter(it -> it.namespace() == namespace && it.link().equals(link))
            .findFirst(),
        namespace,
        link);
  }

  /// Returns the user name, or the numeric uid if it is unknown.
  public String userName(int uid) {
    return userByUid(uid).map(User::name).orElseGet(() -> Integer.toUnsignedString(uid));
  }

  public Optional<User> userByUid(int uid) {
    return Optional.ofNullable(usersByUid.get(uid));
  }

  public Optional<UserGroup> userGroup(String name) {
    return Optional.ofNullable(groups.get(name));
  }

  public List<UserGroup> userGroups() {
    return List.copyOf(groups.values());
  }

  /// Returns the user group name, or the numeric gid if it is unknown.
  public String groupName(int gid) {
    String name = groupNames.get(gid);
    return name == null ? Integer.toUnsignedString(gid) : name;
  }

  /// Returns whether the gid belongs to a current or deleted user group, or is reserved for one.
  public boolean isClusterGid(int gid) {
    return groupNames.containsKey(gid)
        || deletedGids.contains(gid)
        || linkedGroups.containsKey(gid);
  }
}
