package io.skerry.fuse.prefetch;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// How many entries programs have gone through lately. As many are asked for ahead: they will be
/// reached before their answers are too old, and while that helps, they double with each round
/// trip. Not for several threads.
final class AccessRateTracker {
  static final int MAX_WIDTH = 32;

  /// Fewer are chance.
  private static final int MIN_STEPS = 3;

  private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ArrayDeque<Long> steps = new ArrayDeque<>();

  /// Counts an entry that was reached in order; answers how far to look ahead.
  int step(long nowNanos) {
    steps.addLast(nowNanos);
    while (steps.size() > MAX_WIDTH || nowNanos - steps.getFirst() > LATELY_NANOS) {
      steps.removeFirst();
    }
    return steps.size() < MIN_STEPS ? 0 : steps.size();
  }
}
