package io.skerry.fuse.prefetch;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// Sets the prefetch depth to the number of entries accessed recently. At that rate, prefetched
/// entries are used before they expire, and the depth doubles with each round trip while
/// prefetching helps. Not thread-safe.
final class AccessRateTracker {

  /// Fewer sequential accesses may be coincidental.
  private static final int MIN_ACCESSES = 3;

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ArrayDeque<Long> accessTimes = new ArrayDeque<>();
  private final int maxDepth;

  AccessRateTracker(int maxDepth) {
    this.maxDepth = maxDepth;
  }

  /// Records a sequential access and returns the prefetch depth.
  int recordAccess(long nowNanos) {
    accessTimes.addLast(nowNanos);
    while (accessTimes.size() > maxDepth || nowNanos - accessTimes.getFirst() > WINDOW_NANOS) {
      accessTimes.removeFirst();
    }
    return accessTimes.size() < MIN_ACCESSES ? 0 : accessTimes.size();
  }
}
