package io.skerry.metadata.coordination.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Which inodes are being changed, or were a moment ago. Guarded by the table.
final class RecentChanges {
  /// A busy group changes some ten thousand inodes in a second.
  static final int MAX_INODES = 200_000;

  /// Names and ways that have come a moment ago seldom go at once: a folder that is being filled is
  /// gone through for each file.
  private static final long PARTIAL_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long restNanos;
  private final Map<DelegationKey, Trace> traces = new HashMap<>();

  /// Of anything before this moment nothing is known.
  private long knownSinceNanos;

  private long sweptNanos;

  /// What is known of one subject. It stays as long as a change is in flight, and that holds it, so
  /// that its end looks nothing up.
  static final class Trace {
    private int inFlight;
    private long changedNanos;

    /// Once for each beginning.
    void ends(long nowNanos) {
      inFlight--;
      changedNanos = nowNanos;
    }
  }

  RecentChanges(long restNanos, long nowNanos) {
    this.restNanos = restNanos;
    this.knownSinceNanos = nowNanos;
    this.sweptNanos = nowNanos;
  }

  /// Forgets everything; what was read before now counts as out of date.
  void restart(long nowNanos) {
    traces.clear();
    knownSinceNanos = nowNanos;
  }

  /// The same for what has been done; what is in flight stays known.
  void forget(long nowNanos) {
    traces.values().removeIf(trace -> trace.inFlight == 0);
    knownSinceNanos = nowNanos;
  }

  Trace begins(DelegationKey subject) {
    Trace trace = trace(subject);
    trace.inFlight++;
    return trace;
  }

  private Trace trace(DelegationKey subject) {
    return traces.computeIfAbsent(subject, _ -> new Trace());
  }

  boolean inFlight(DelegationKey subject) {
    Trace trace = traces.get(subject);
    return trace != null && trace.inFlight > 0;
  }

  /// Lets the command that has waited for it come before the next grant.
  void givenBack(DelegationKey subject, long nowNanos) {
    // Siblings need no rest otherwise.
    trace(subject).changedNanos = subject.siblings() ? nowNanos + PARTIAL_REST_NANOS : nowNanos;
  }

  /// Now and then drops what has rested, and everything if too much is left.
  void sweep(long nowNanos) {
    if (nowNanos - sweptNanos < restNanos && traces.size() <= MAX_INODES) {
      return;
    }
    sweptNanos = nowNanos;
    traces.values().removeIf(it -> it.inFlight == 0 && nowNanos - it.changedNanos >= restNanos);
    if (traces.size() > MAX_INODES - MAX_INODES / 4) {
      forget(nowNanos); // else the next sweep would come at once
    }
  }

  /// Whether rows that were read at a moment are still what they were, and have been at rest for a
  /// while, so that they are not asked back at once.
  boolean atRest(Set<DelegationKey> subjects, long readNanos, long nowNanos) {
    if (readNanos - knownSinceNanos <= 0 || nowNanos - readNanos >= restNanos) {
      return false;
    }
    return subjects.stream().noneMatch(subject -> busy(subject, readNanos, nowNanos));
  }

  boolean busy(DelegationKey subject, long readNanos, long nowNanos) {
    Trace trace = traces.get(subject);
    if (trace == null || trace.inFlight > 0) {
      return trace != null;
    }
    // Who asks for all names is mostly the one who adds to them, and asks seldom.
    long rest = subject.siblings() ? 0 : subject.partial() ? PARTIAL_REST_NANOS : restNanos;
    return nowNanos - trace.changedNanos < rest || trace.changedNanos - readNanos >= 0;
  }
}
