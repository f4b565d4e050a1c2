package io.skerry.metadata.coordination.delegation;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What one command waits for: clients that must first forget what it would change. Guarded by the
/// table.
public final class Wait {
  final Set<Subject> subjects;
  final Set<Lease> pending = new HashSet<>();

  /// What each client is asked for if the command is parked; without subjects: everything.
  final Map<Lease, Set<Subject>> wanted;

  /// No earlier than this, whoever answers.
  long notBeforeNanos;

  /// When everybody's lease has run out.
  long endNanos;

  Optional<Runnable> resume = Optional.empty();

  Wait(Set<Subject> subjects, Map<Lease, Set<Subject>> wanted, long notBeforeNanos) {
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
