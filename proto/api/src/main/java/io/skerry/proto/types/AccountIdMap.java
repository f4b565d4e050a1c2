package io.skerry.proto.types;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/// Translates the uids and gids of one cluster, the source, to those of another. Every ID has
/// exactly one counterpart, so no ID can fail and no two become one. Immutable and thread-safe.
///
/// An account that both clusters know is translated to its ID at the target. Any other ID is kept
/// unless the target has given it to another account. ID 0 is always kept.
public final class AccountIdMap {
  /// For two namespaces of one cluster.
  public static final AccountIdMap IDENTITY = new AccountIdMap(new Pairs(), new Pairs());

  private static final int SHIFT = 1 << 30;

  private final Pairs users;
  private final Pairs groups;

  private AccountIdMap(Pairs users, Pairs groups) {
    this.users = users;
    this.groups = groups;
  }

  /// Returns the ID for another cluster's account: its own if that is free, otherwise one with bit
  /// 30 inverted.
  public static int place(int id, IntPredicate taken) {
    IntPredicate unusable = taken.or(it -> it == 0 || it == PosixId.INVALID);
    int placed = unusable.test(id) ? id ^ SHIFT : id;
    // The neighbors of a shifted ID that is shifted back are likely to be in use.
    for (int next = id ^ (SHIFT >> 1); unusable.test(placed); next++) {
      placed = next;
    }
    return placed;
  }

  /// The direction in which accounts are imported at present.
  public enum Flow {
    TO_TARGET,
    BOTH_WAYS,
    /// As before a failback, when both sides have been the primary.
    NONE
  }

  /// Returns the translation between two clusters. An account that the other cluster is about to
  /// import gets the ID that the import will choose. One that it does not import gets a shifted ID,
  /// because its own may be in use there without a name.
  public static AccountIdMap between(List<AccountId> source, List<AccountId> target, Flow flow) {
    return new AccountIdMap(
        pair(only(source, false), only(target, false), flow),
        pair(only(source, true), only(target, true), flow));
  }

  private static List<AccountId> only(List<AccountId> accounts, boolean groups) {
    return accounts.stream().filter(it -> it.isGroup() == groups && it.id() != 0).toList();
  }

  private static Pairs pair(List<AccountId> source, List<AccountId> target, Flow flow) {
    Map<AccountKey, Integer> byKey = new HashMap<>();
    target.forEach(account -> account.keys().forEach(key -> byKey.put(key, account.id())));
    Pairs pairs = new Pairs();
    for (AccountId account : source) {
      account.keys().stream()
          .flatMap(key -> Optional.ofNullable(byKey.get(key)).stream())
          .filter(id -> !pairs.backward.containsKey(id))
          .findFirst()
          .ifPresent(id -> pairs.add(account.id(), id));
    }
    addUnpaired(pairs, source, target, flow != Flow.NONE);
    addUnpaired(pairs.inverse(), target, source, flow == Flow.BOTH_WAYS);
    return pairs;
  }

  private static void addUnpaired(
      Pairs pairs, List<AccountId> from, List<AccountId> to, boolean imported) {
    Set<Integer> taken = new HashSet<>(pairs.backward.keySet());
    to.forEach(account -> taken.add(account.id()));
    for (AccountId account : from) {
      if (!pairs.forward.containsKey(account.id())) {
        int own = account.origin().id();
        int id = place(own, it -> taken.contains(it) || (!imported && it == own));
        taken.add(id);
        pairs.add(account.id(), id);
      }
    }
  }

  /// Returns the target's uid for a uid of the source.
  public int uid(int source) {
    return users.translate(source);
  }

  /// Returns the target's gid for a gid of the source.
  public int gid(int source) {
    return groups.translate(source);
  }

  /// Returns [#gid] or [#uid].
  public int id(boolean isGroup, int source) {
    return isGroup ? gid(source) : uid(source);
  }

  /// Returns the translation from the target to the source.
  public AccountIdMap inverse() {
    return new AccountIdMap(users.inverse(), groups.inverse());
  }

  private record Pairs(Map<Integer, Integer> forward, Map<Integer, Integer> backward) {
    Pairs() {
      this(new HashMap<>(), new HashMap<>());
    }

    void add(int source, int target) {
      forward.put(source, target);
      backward.put(target, source);
    }

    Pairs inverse() {
      return new Pairs(backward, forward);
    }

    /// An ID without an account that is taken at the target gets the one that the account there has
    /// vacated. This completes the pairs to a permutation.
    int translate(int source) {
      Integer paired = forward.get(source);
      if (paired != null) {
        return paired;
      }
      int id = source;
      for (Integer next = backward.get(id); next != null; next = backward.get(id)) {
        id = next;
      }
      return id;
    }
  }
}
