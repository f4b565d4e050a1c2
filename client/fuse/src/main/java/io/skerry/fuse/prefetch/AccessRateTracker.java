package io.skerry.fuse.prefetch;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// Sets the prefetch depth to the number of entries accessed recently. At that rate, prefetched
/// entries are used before they expire, and the depth doubles with each round trip while
/// prefetching helps. Not thread-safe.
final class AccessRateTracker {
  static final int MAX_WIDTH = 32;

  /// Fewer sequential accesses may be coincidental.
  private static final int MIN_STEPS = 3;

  private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ArrayDeque<Long> steps = new ArrayDeque<>();

  /// Records a sequential access and returns the prefetch depth.
  int step(long nowNanos) {
    steps.addLast(nowNanos);
    while (steps.size() > MAX_WIDTH || nowNanos - steps.getFirst() > LATELY_NANOS) {
      steps.removeFirst();
    }
    return steps.size() < MIN_STEPS ? 0 : steps.size();
  }
}
