package io.skerry.metadata.raft.delegation;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Which inodes are being changed, or were a moment ago. Guarded by the table.
final class RecentChanges {
  /// A busy group changes some ten thousand inodes in a second.
  static final int INODES_MAX = 200_000;

  /// Names and ways that have come a moment ago seldom go at once: a folder that is being filled is
  /// gone through for each file.
  private static final long PARTIAL_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final long restNanos;
  private final Map<Subject, Integer> inFlight = new HashMap<>();
  private final LinkedHashMap<Subject, Long> changed = new LinkedHashMap<>();

  /// Of anything before this moment nothing is known.
  private long knownSinceNanos;

  RecentChanges(long restNanos, long nowNanos) {
    this.restNanos = restNanos;
    this.knownSinceNanos = nowNanos;
  }

  /// Forgets everything; what was read before now counts as out of date.
  void restart(long nowNanos) {
    inFlight.clear();
    forget(nowNanos);
  }

  /// The same for what has been done; what is in flight stays known.
  void forget(long nowNanos) {
    changed.clear();
    knownSinceNanos = nowNanos;
  }

  void begins(Subject subject) {
    inFlight.merge(subject, 1, Integer::sum);
  }

  boolean inFlight(Subject subject) {
    return inFlight.containsKey(subject);
  }

  void ends(Subject subject, long nowNanos) {
    inFlight.computeIfPresent(subject, (same, count) -> count == 1 ? null : count - 1);
    touch(subject, nowNanos);
  }

  /// Lets the command that has waited for it come before the next grant.
  void givenBack(Subject subject, long nowNanos) {
    touch(subject, nowNanos);
    if (subject.siblings()) {
      changed.put(subject, nowNanos + PARTIAL_REST_NANOS); // they need no rest otherwise
    }
  }

  /// Counts as changed now.
  private void touch(Subject subject, long nowNanos) {
    changed.remove(subject);
    changed.put(subject, nowNanos);
    Iterator<Long> oldest = changed.values().iterator();
    while (oldest.hasNext() && nowNanos - oldest.next() >= restNanos) {
      oldest.remove();
    }
    if (changed.size() > INODES_MAX) {
      forget(nowNanos);
    }
  }

  /// Whether rows that were read at a moment are still what they were, and have been at rest for a
  /// while, so that they are not asked back at once.
  boolean atRest(Set<Subject> subjects, long readNanos, long nowNanos) {
    if (readNanos - knownSinceNanos <= 0 || nowNanos - readNanos >= restNanos) {
      return false;
    }
    return subjects.stream().noneMatch(subject -> busy(subject, readNanos, nowNanos));
  }

  private boolean busy(Subject subject, long readNanos, long nowNanos) {
    if (inFlight.containsKey(subject)) {
      return true;
    }
    Long at = changed.get(subject);
    if (at == null) {
      return false;
    }
    // Who asks for all names is mostly the one who adds to them, and asks seldom.
    long rest = subject.siblings() ? 0 : subject.partial() ? PARTIAL_REST_NANOS : restNanos;
    return nowNanos - at < rest || at - readNanos >= 0;
  }
}
