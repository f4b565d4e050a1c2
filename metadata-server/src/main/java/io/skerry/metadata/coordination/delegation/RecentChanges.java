package io.skerry.metadata.coordination.delegation;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Tracks the delegation keys with in-flight or recent changes. Guarded by the [DelegationTable]
/// lock.
final class RecentChanges {
  /// A busy metadata group changes tens of thousands of inodes per second.
  static final int MAX_INODES = 200_000;

  /// Shorter cooldown for name and traversal keys. They rarely change again soon, and a new
  /// directory is traversed for every file created in it.
  private static final long PARTIAL_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long restNanos;
  private final Map<DelegationKey, Trace> traces = new HashMap<>();

  /// Changes before this time are not tracked.
  private long knownSinceNanos;

  private long sweptNanos;

  /// The state of one key. It is retained while a change is in flight, so the batch can reference
  /// it directly and finish without a lookup.
  static final class Trace {
    private int inFlight;
    private long changedNanos;

    /// Must be called once per call to [RecentChanges#beginChange].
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

  /// Discards all state. Earlier reads are considered stale.
  void restart(long nowNanos) {
    traces.clear();
    knownSinceNanos = nowNanos;
  }

  /// Like [#reset], but retains in-flight changes.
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

  /// Starts a cooldown so that the parked command runs before the key is granted again.
  void givenBack(DelegationKey subject, long nowNanos) {
    // Siblings keys have no cooldown of their own, so postdate the change.
    trace(subject).changedNanos = subject.siblings() ? nowNanos + PARTIAL_REST_NANOS : nowNanos;
  }

  /// Periodically drops keys whose cooldown has passed, or all completed changes if too many
  /// remain.
  void sweep(long nowNanos) {
    if (nowNanos - sweptNanos < restNanos && traces.size() <= MAX_INODES) {
      return;
    }
    sweptNanos = nowNanos;
    traces.values().removeIf(it -> it.inFlight == 0 && nowNanos - it.changedNanos >= restNanos);
    if (traces.size() > MAX_INODES - MAX_INODES / 4) {
      forget(nowNanos); // avoids an immediate further sweep
    }
  }

  /// Returns whether the keys are unchanged since `readNanos` and past their cooldown, which makes
  /// an immediate recall unlikely.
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
    // Siblings keys are requested rarely, and mostly by the client that is adding the names.
    long rest = subject.siblings() ? 0 : subject.partial() ? PARTIAL_REST_NANOS : restNanos;
    return nowNanos - trace.changedNanos < rest || trace.changedNanos - readNanos >= 0;
  }
}
