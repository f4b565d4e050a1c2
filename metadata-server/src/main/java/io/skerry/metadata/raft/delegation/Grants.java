package io.skerry.metadata.raft.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/// Who has been granted what. Guarded by the table.
final class Grants {
  private static final int TOTAL_MAX = 2_000_000;
  private static final int HEAP_PARTS = 8;

  /// What a subject costs that one lease holds.
  private static final int GRANT_BYTES = 256;

  private final long totalMax;
  private final Map<Subject, Map<Lease, Long>> holders = new HashMap<>();
  private int total;

  Grants(long heapBytes) {
    this.totalMax = Math.min(TOTAL_MAX, heapBytes / HEAP_PARTS / GRANT_BYTES);
  }

  /// Whether there is room for so many more.
  boolean fit(int subjects) {
    return total + subjects <= totalMax;
  }

  /// Subjects, counted for each lease.
  int total() {
    return total;
  }

  Set<Lease> holders(Subject subject) {
    return holders.getOrDefault(subject, Map.of()).keySet();
  }

  /// The number of a lease's last grant of a subject; empty if it does not hold it.
  OptionalLong lastTo(Lease lease, Subject subject) {
    Long last = holders.getOrDefault(subject, Map.of()).get(lease);
    return last == null ? OptionalLong.empty() : OptionalLong.of(last);
  }

  void add(Lease lease, Subject subject, long grant) {
    holders.computeIfAbsent(subject, any -> new HashMap<>(2)).put(lease, grant);
    if (lease.held.add(subject)) {
      total++;
    }
  }

  void release(Lease lease, Subject subject) {
    if (lease.held.remove(subject)) {
      total--;
      Map<Lease, Long> others = holders.get(subject);
      if (others != null) {
        others.remove(lease);
        if (others.isEmpty()) {
          holders.remove(subject);
        }
      }
    }
  }
}
