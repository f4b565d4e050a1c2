package io.skerry.metadata.coordination.delegation;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Maps delegation keys to the leases that hold them. Guarded by the [DelegationTable] lock.
final class GrantIndex {
  private static final int MAX_TOTAL = 2_000_000;
  private static final int HEAP_DIVISOR = 8;

  /// Heap cost per key and lease in the worst case, which is exactly two holders.
  private static final int GRANT_BYTES = 192;

  private final UserShares shares;

  /// Most keys have one holder and share that lease's singleton set.
  private final Map<DelegationKey, Set<Lease>> holders = new HashMap<>();

  GrantIndex(long heapBytes) {
    this.shares = new UserShares(Math.min(MAX_TOTAL, heapBytes / HEAP_DIVISOR / GRANT_BYTES));
  }

  boolean hasCapacityFor(Lease lease, int keys) {
    return shares.hasCapacityFor(lease.client, keys);
  }

  /// Returns the number of keys, summed over all leases.
  int total() {
    return shares.total();
  }

  Set<Lease> holders(DelegationKey key) {
    return holders.getOrDefault(key, Set.of());
  }

  /// @param grant the grant sequence number, boxed once and shared by all keys
  void add(Lease lease, Set<DelegationKey> keys, Long grant) {
    for (DelegationKey key : keys) {
      if (lease.grantedKeys.put(key, grant) == null) {
        shares.add(lease.client, 1);
        holders.merge(key, lease.singleton, GrantIndex::union);
      }
    }
  }

  private static Set<Lease> union(Set<Lease> holders, Set<Lease> another) {
    Set<Lease> all = holders.size() == 1 ? new HashSet<>(holders) : holders;
    all.addAll(another);
    return all;
  }

  /// Releases a key unless it was granted again after the given grant.
  void release(Lease lease, DelegationKey key, long grant) {
    Long last = lease.grantedKeys.get(key);
    if (last != null && last <= grant) {
      release(lease, key);
    }
  }

  void release(Lease lease, DelegationKey key) {
    if (lease.grantedKeys.remove(key) != null) {
      shares.add(lease.client, -1);
      holders.computeIfPresent(key, (_, all) -> without(all, lease));
    }
  }

  private static @Nullable Set<Lease> without(Set<Lease> holders, Lease lease) {
    if (holders.size() == 1) {
      return null;
    }
    holders.remove(lease);
    return holders.size() == 1 ? holders.iterator().next().singleton : holders;
  }

  /// Releases all keys of all leases. Faster than releasing them individually.
  void clear(Collection<Lease> all) {
    all.forEach(lease -> lease.grantedKeys.clear());
    holders.clear();
    shares.clear();
  }
}
