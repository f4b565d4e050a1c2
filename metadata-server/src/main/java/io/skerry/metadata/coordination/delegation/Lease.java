package io.skerry.metadata.coordination.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// One session's right to answer from memory, and what it has there. Guarded by the table.
final class Lease {
  final long number;
  final DelegationClient client;
  final Set<Lease> alone = Set.of(this);

  /// With the number of the last grant of each.
  final Map<DelegationKey, Long> held = new HashMap<>();

  /// Recalls that are not answered yet, by their number.
  final Map<Long, Recall> asked = new HashMap<>();

  long endNanos;
  long grants;

  /// What was asked back; without subjects: everything.
  record Recall(RecallWait waiting, Set<DelegationKey> subjects) {}

  Lease(long number, DelegationClient client, long endNanos) {
    this.number = number;
    this.client = client;
    this.endNanos = endNanos;
  }

  /// Its end or another moment, whichever is later.
  long endOr(long nanos) {
    return endNanos - nanos > 0 ? endNanos : nanos;
  }

  boolean over(long nowNanos) {
    return endNanos - nowNanos <= 0;
  }
}
