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
  private static final int HEAP_PARTS = 8;

  /// Heap cost per key and lease in the worst case, which is exactly two holders.
  private static final int GRANT_BYTES = 192;

  private final long maxTotal;

  /// Most keys have one holder and share that lease's singleton set.
  private final Map<DelegationKey, Set<Lease>> holders = new HashMap<>();

  private int total;

  GrantIndex(long heapBytes) {
    this.maxTotal = Math.min(MAX_TOTAL, heapBytes / HEAP_PARTS / GRANT_BYTES);
  }

  boolean fit(int subjects) {
    return total + subjects <= maxTotal;
  }

  /// Returns the number of keys, summed over all leases.
  int total() {
    return total;
  }

  Set<Lease> holders(DelegationKey subject) {
    return holders.getOrDefault(subject, Set.of());
  }

  /// @param grant the grant sequence number, boxed once and shared by all keys
  void add(Lease lease, Set<DelegationKey> subjects, Long grant) {
    for (DelegationKey subject : subjects) {
      if (lease.held.put(subject, grant) == null) {
        total++;
        holders.merge(subject, lease.alone, GrantIndex::joined);
      }
    }
  }

  private static Set<Lease> joined(Set<Lease> holders, Set<Lease> another) {
    Set<Lease> all = holders.size() == 1 ? new HashSet<>(holders) : holders;
    all.addAll(another);
    return all;
  }

  /// Releases a key unless it was granted again after the given grant.
  void release(Lease lease, DelegationKey subject, long grant) {
    Long last = lease.held.get(subject);
    if (last != null && last <= grant) {
      release(lease, subject);
    }
  }

  void release(Lease lease, DelegationKey subject) {
    if (lease.held.remove(subject) != null) {
      total--;
      holders.computeIfPresent(subject, (_, all) -> without(all, lease));
    }
  }

  private static @Nullable Set<Lease> without(Set<Lease> holders, Lease lease) {
    if (holders.size() == 1) {
      return null;
    }
    holders.remove(lease);
    return holders.size() == 1 ? holders.iterator().next().alone : holders;
  }

  /// Releases all keys of all leases. Faster than releasing them individually.
  void clear(Collection<Lease> all) {
    all.forEach(lease -> lease.held.clear());
    holders.clear();
    total = 0;
  }
}
