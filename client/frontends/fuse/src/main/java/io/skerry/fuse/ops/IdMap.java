package io.skerry.fuse.ops;

import io.skerry.client.spi.HostAccount;
import io.skerry.disk.NameService;
import io.skerry.proto.types.PosixId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/// Translates the uids, or the gids, between this machine and the cluster (ADR 0067). Thread-safe.
///
/// A local ID stands for the cluster account of the same name, or else for the one that an
/// administrator gave that number. Any other ID is kept, unless that would confuse it with an
/// account of the other side; then one bit is inverted in both directions, so that `cp -a` and
/// `setfacl` preserve it. ID 0 is always kept.
final class IdMap {
  static final IdMap IDENTITY = new IdMap(List.of(), NameService.EMPTY, 0);

  /// Mirror links invert another bit, so their accounts are not hit.
  private static final int SHIFT = 1 << 29;

  private static final int MAX_CACHED = 10_000;

  private final NameService local;
  private final int ownId;
  private final Optional<HostAccount> own;
  private final Map<Integer, HostAccount> byId = new HashMap<>();
  private final Map<Integer, HostAccount> byChosenId = new HashMap<>();
  private final Map<String, HostAccount> byName = new HashMap<>();
  private final Set<Integer> claimedIds = new HashSet<>();
  private final Map<Integer, Integer> shown = new ConcurrentHashMap<>();
  private final Map<Integer, Integer> claimed = new ConcurrentHashMap<>();

  /// @param accounts either users or groups
  /// @param ownId the local ID that stands for the mount's own account; 0 if none does
  IdMap(List<HostAccount> accounts, NameService local, int ownId) {
    this.local = local;
    this.ownId = ownId;
    own = accounts.stream().filter(it -> it.own() && ownId != 0).findFirst();
    for (HostAccount account : accounts) {
      byId.put(account.id(), account);
      claimedIds.add(account.claimedId());
      if (!account.name().isEmpty()) {
        byName.put(account.name(), account);
        byChosenId.put(account.chosenId(), account);
      }
    }
  }

  /// Returns the ID to show for an owner or ACL entry of the cluster.
  int toLocal(int id) {
    return cached(shown, id, it -> localId(it).orElseGet(() -> unmatched(it)));
  }

  /// Returns the cluster's ID for the argument of `chown` or an ACL entry.
  int toCluster(int id) {
    return byId.isEmpty() ? id : match(id).map(HostAccount::id).orElseGet(() -> unmatched(id));
  }

  /// Returns the ID under which a process acts. It is that of an account only if they match.
  int toClaim(int id) {
    return cached(
        claimed, id, it -> match(it).map(HostAccount::claimedId).orElseGet(() -> anonymous(it)));
  }

  private int anonymous(int id) {
    IntPredicate taken = it -> byId.containsKey(it) || claimedIds.contains(it);
    int claim = taken.test(id) ? id ^ SHIFT : unmatched(id);
    while (claim == 0 || claim == PosixId.INVALID || taken.test(claim)) {
      claim++;
    }
    return claim;
  }

  private int cached(Map<Integer, Integer> cache, int id, IntUnaryOperator translation) {
    if (id == 0 || byId.isEmpty()) {
      return id;
    }
    Integer known = cache.get(id);
    if (known == null) {
      known = translation.applyAsInt(id);
      if (cache.size() < MAX_CACHED) {
        cache.put(id, known);
      }
    }
    return known;
  }

  private Optional<HostAccount> match(int localId) {
    if (localId == 0) {
      return Optional.empty();
    }
    return own.filter(_ -> localId == ownId)
        .or(() -> local.name(localId).map(byName::get))
        .or(() -> Optional.ofNullable(byChosenId.get(localId)));
  }

  /// Returns the local ID that matches an account, preferring one that has a name.
  private Optional<Integer> localId(int id) {
    HostAccount account = byId.get(id);
    if (account == null) {
      return Optional.empty();
    }
    int chosen = account.chosenId();
    return Stream.of(
            account.own() ? ownId : 0,
            chosen != 0 && local.name(chosen).isPresent() ? chosen : 0,
            account.name().isEmpty() ? 0 : local.id(account.name()).orElse(0),
            chosen)
        .filter(it -> match(it).equals(Optional.of(account)))
        .findFirst();
  }

  private int unmatched(int id) {
    int shifted = id ^ SHIFT;
    boolean valid = id != 0 && shifted != 0 && shifted != PosixId.INVALID;
    return valid && (isAmbiguous(id) || isAmbiguous(shifted)) ? shifted : id;
  }

  /// Returns whether a number has a meaning on this machine that it may not have in the cluster.
  private boolean isAmbiguous(int id) {
    return match(id).isPresent() || (byId.containsKey(id) && local.name(id).isPresent());
  }
}
