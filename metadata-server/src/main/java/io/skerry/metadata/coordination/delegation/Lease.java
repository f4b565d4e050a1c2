package io.skerry.metadata.coordination.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// One session's delegation lease and the keys granted under it. Guarded by the [DelegationTable]
/// lock.
final class Lease {
  final long id;
  final DelegationClient client;
  final Set<Lease> singleton = Set.of(this);

  /// Maps each key to the sequence number of its latest grant.
  final Map<DelegationKey, Long> grantedKeys = new HashMap<>();

  /// Unacknowledged recalls by recall ID.
  final Map<Long, Recall> pendingRecalls = new HashMap<>();

  long expiryNanos;
  long grants;

  /// An outstanding recall. An empty key set recalls everything.
  record Recall(RecallWait waiting, Set<DelegationKey> keys) {}

  Lease(long id, DelegationClient client, long expiryNanos) {
    this.id = id;
    this.client = client;
    this.expiryNanos = expiryNanos;
  }

  long laterOfExpiryAnd(long nanos) {
    return expiryNanos - nanos > 0 ? expiryNanos : nanos;
  }

  boolean isExpired(long nowNanos) {
    return expiryNanos - nowNanos <= 0;
  }
}
