package io.skerry.metadata.coordination.delegation;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What one command waits for: clients that must first forget what it would change. Guarded by the
/// table.
public final class RecallWait {
  final Set<DelegationKey> subjects;
  final Set<Lease> pending = new HashSet<>();

  /// What each client is asked for if the command is parked; without subjects: everything.
  final Map<Lease, Set<DelegationKey>> wanted;

  /// No earlier than this, whoever answers.
  long notBeforeNanos;

  /// When everybody's lease has run out.
  long endNanos;

  Optional<Runnable> resume = Optional.empty();

  RecallWait(
      Set<DelegationKey> subjects, Map<Lease, Set<DelegationKey>> wanted, long notBeforeNanos) {
    this.subjects = subjects;
    this.wanted = wanted;
    this.notBeforeNanos = notBeforeNanos;
    this.endNanos = notBeforeNanos;
  }

  /// The clock's nanoseconds at which {@link DelegationTable#expire} is to be called, once the
  /// command is parked.
  public long endNanos() {
    return endNanos;
  }
}
