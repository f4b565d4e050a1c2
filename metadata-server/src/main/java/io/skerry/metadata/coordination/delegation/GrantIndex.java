package io.skerry.metadata.coordination.delegation;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Who has been granted what. Guarded by the table.
final class GrantIndex {
  private static final int MAX_TOTAL = 2_000_000;
  private static final int HEAP_PARTS = 8;

  /// What a subject costs for each of two leases that hold it; for one or many it costs less.
  private static final int GRANT_BYTES = 192;

  private final long maxTotal;

  /// Most subjects have one holder, whose own set stands here.
  private final Map<DelegationKey, Set<Lease>> holders = new HashMap<>();

  private int total;

  GrantIndex(long heapBytes) {
    this.maxTotal = Math.min(MAX_TOTAL, heapBytes / HEAP_PARTS / GRANT_BYTES);
  }

  /// Whether there is room for so many more.
  boolean fit(int subjects) {
    return total + subjects <= maxTotal;
  }

  /// Subjects, counted for each lease.
  int total() {
    return total;
  }

  Set<Lease> holders(DelegationKey subject) {
    return holders.getOrDefault(subject, Set.of());
  }

  /// @param grant its number, which all of them share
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

  /// Not if it has been granted again since the grant of this number.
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

  /// Of all leases, faster than one subject after the other.
  void clear(Collection<Lease> all) {
    all.forEach(lease -> lease.held.clear());
    holders.clear();
    total = 0;
  }
}
