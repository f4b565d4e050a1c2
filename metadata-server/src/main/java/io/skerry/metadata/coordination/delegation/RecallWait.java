package io.skerry.metadata.coordination.delegation;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The recalls that must complete before one command can proceed. Guarded by the [DelegationTable]
/// lock.
public final class RecallWait {
  final Set<DelegationKey> keys;
  final Set<Lease> pending = new HashSet<>();

  /// The keys to recall from each lease if the command is parked. An empty set means all keys.
  final Map<Lease, Set<DelegationKey>> toRecall;

  /// Earliest time to resume, even if all recalls have been acknowledged.
  long notBeforeNanos;

  /// The time by which all pending leases have expired.
  long deadlineNanos;

  Optional<Runnable> resume = Optional.empty();

  RecallWait(
      Set<DelegationKey> keys, Map<Lease, Set<DelegationKey>> toRecall, long notBeforeNanos) {
    this.keys = keys;
    this.toRecall = toRecall;
    this.notBeforeNanos = notBeforeNanos;
    this.deadlineNanos = notBeforeNanos;
  }

  /// Returns when to call {@link DelegationTable#expire}. Valid once the command is parked.
  public long deadlineNanos() {
    return deadlineNanos;
  }
}
