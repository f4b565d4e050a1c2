package io.skerry.metadata.command.access;

import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.AccountId;
import io.skerry.proto.types.AccountKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The users, user groups and reserved IDs of a cluster, indexed for one export or import. Not
/// thread-safe.
public final class AccountIndex {
  private final String cluster;
  private final Map<Integer, User> users = new TreeMap<>();
  private final Map<Integer, UserGroup> groups = new TreeMap<>();
  private final Map<String, Long> deletedUsers = new TreeMap<>();

  /// Every ID that is taken, by its key in this cluster.
  private final Map<AccountKey, LinkedAccount> byId = new TreeMap<>();

  private final Map<AccountKey, Integer> byKey = new TreeMap<>();

  public AccountIndex(StateReader state) {
    cluster = state.clusterIdentity().cluster();
    for (User user : state.scanAll(User.all())) {
      if (!user.isMirror()) {
        users.put(user.uid(), user);
      }
    }
    state.scanAll(UserGroup.all()).forEach(group -> groups.put(group.gid(), group));
    state.scanAll(LinkedAccount.all()).forEach(this::put);
    users.keySet().forEach(uid -> addLocal(false, uid));
    groups.keySet().forEach(gid -> addLocal(true, gid));
    state.scanAll(DeletedAccount.groups()).forEach(it -> addLocal(true, it.id()));
    for (DeletedAccount user : state.scanAll(DeletedAccount.users())) {
      addLocal(false, user.id());
      deletedUsers.merge(user.name(), user.revokedAtMillis(), Math::max);
    }
  }

  private void addLocal(boolean isGroup, int id) {
    if (id != 0 && !isTaken(isGroup, id)) {
      put(LinkedAccount.reserved(id, List.of(localKey(isGroup, id))));
    }
  }

  private AccountKey localKey(boolean isGroup, int id) {
    return new AccountKey(isGroup, cluster, id);
  }

  String cluster() {
    return cluster;
  }

  void put(LinkedAccount account) {
    byId.put(localKey(account.isGroup(), account.id()), account);
    account.keys().forEach(key -> byKey.put(key, account.id()));
  }

  /// Notes that a user was created, changed or deleted.
  void reload(StateReader state, int uid, String name) {
    state.get(User.key(name)).ifPresentOrElse(it -> users.put(uid, it), () -> users.remove(uid));
    state
        .get(new DeletedAccount(false, uid, name, 0).key())
        .ifPresent(it -> deletedUsers.merge(name, it.revokedAtMillis(), Math::max));
  }

  void reloadGroup(StateReader state, int gid, String name) {
    state
        .get(UserGroup.key(name))
        .ifPresentOrElse(it -> groups.put(gid, it), () -> groups.remove(gid));
  }

  boolean isTaken(boolean isGroup, int id) {
    return byId.containsKey(localKey(isGroup, id));
  }

  Optional<User> user(int uid) {
    return Optional.ofNullable(users.get(uid));
  }

  List<User> users() {
    return List.copyOf(users.values());
  }

  Optional<UserGroup> group(int gid) {
    return Optional.ofNullable(groups.get(gid));
  }

  /// Returns the time until which the certificates of earlier users of this name are revoked.
  long deletedAtMillis(String user) {
    return deletedUsers.getOrDefault(user, 0L);
  }

  /// Returns the local name of an account, or an empty string if it does not exist.
  String name(boolean isGroup, int id) {
    return (isGroup ? group(id).map(UserGroup::name) : user(id).map(User::name)).orElse("");
  }

  /// Returns the record of a local ID. An account that no link has carried counts as reserved.
  Optional<LinkedAccount> get(boolean isGroup, int id) {
    return Optional.ofNullable(byId.get(localKey(isGroup, id)));
  }

  /// Returns the record with the first of these keys that is known.
  Optional<LinkedAccount> find(List<AccountKey> keys) {
    return keys.stream()
        .filter(byKey::containsKey)
        .findFirst()
        .flatMap(key -> get(key.isGroup(), byKey.getOrDefault(key, 0)));
  }

  List<LinkedAccount> all() {
    return List.copyOf(byId.values());
  }

  /// Returns every ID that is taken.
  public List<AccountId> ids() {
    Stream<LinkedAccount> zeros =
        Stream.of(false, true).map(it -> LinkedAccount.reserved(0, List.of(localKey(it, 0))));
    return Stream.concat(zeros, byId.values().stream())
        .map(it -> new AccountId(it.id(), name(it.isGroup(), it.id()), it.keys()))
        .toList();
  }

  /// Returns the local user for a partner's existing one, if the partner's links may change it and
  /// its uid has not been given to another account.
  public Optional<User> userSharedWith(String partner, CarriedAccount sent) {
    return find(sent.keys())
        .filter(it -> sent.history().exists() && !it.isGroup() && it.partners().contains(partner))
        .filter(it -> current(it).origin().name().equals(sent.origin().name()))
        .flatMap(it -> user(it.id()));
  }

  /// Returns a record with the changes that this cluster has made to the account since.
  LinkedAccount current(LinkedAccount account) {
    String name = name(account.isGroup(), account.id());
    AccountHistory history = account.history();
    LinkedAccount.Seen seen = account.seen();
    boolean replaced = !name.isEmpty() && !seen.name().isEmpty() && !name.equals(seen.name());
    history =
        history.withLife(
            AccountHistory.advance(history.life() + (replaced ? 2 : 0), !name.isEmpty()));
    Optional<User> user = account.isGroup() ? Optional.empty() : user(account.id());
    long revoked = user.map(User::revokedAtMillis).orElse(seen.revokedAtMillis());
    if (revoked > seen.revokedAtMillis()) {
      history = history.withRevokedAt(Math.max(revoked, history.revokedAtMillis() + 1));
    }
    List<IdRange> ranges = user.map(User::impersonatedUids).orElse(List.of());
    if (!ranges.equals(history.ranges())) {
      history = history.withRanges(history.rangesVersion() + 1, ranges);
    }
    List<Integer> gids = user.map(User::groups).orElse(List.of());
    SortedMap<Integer, Integer> memberships = new TreeMap<>(history.memberships());
    gids.forEach(gid -> memberships.putIfAbsent(gid, 0));
    memberships.replaceAll((gid, count) -> AccountHistory.advance(count, gids.contains(gid)));
    boolean named = !name.isEmpty() && account.keys().getFirst().home().equals(cluster);
    return account
        .withOrigin(named ? new LinkedAccount.Origin(name, "") : account.origin())
        .withHistory(history.withMemberships(memberships))
        .withSeen(new LinkedAccount.Seen(name, revoked));
  }
}
