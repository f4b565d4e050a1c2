package io.skerry.metadata.coordination.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// One session's delegation lease and the keys granted under it. Guarded by the [DelegationTable]
/// lock.
final class Lease {
  final long number;
  final DelegationClient client;
  final Set<Lease> alone = Set.of(this);

  /// Maps each key to the sequence number of its latest grant.
  final Map<DelegationKey, Long> held = new HashMap<>();

  /// Unacknowledged recalls by recall ID.
  final Map<Long, Recall> asked = new HashMap<>();

  long endNanos;
  long grants;

  /// An outstanding recall. An empty key set recalls everything.
  record Recall(RecallWait waiting, Set<DelegationKey> subjects) {}

  Lease(long number, DelegationClient client, long endNanos) {
    this.number = number;
    this.client = client;
    this.endNanos = endNanos;
  }

  long endOr(long nanos) {
    return endNanos - nanos > 0 ? endNanos : nanos;
  }

  boolean over(long nowNanos) {
    return endNanos - nowNanos <= 0;
  }
}
