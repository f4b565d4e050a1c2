package io.skerry.mirror;

import java.time.Duration;

/// Measures the time since its creation or restart with the monotonic clock. Thread-safe.
final class Stopwatch {
  private volatile long startNanos = System.nanoTime();

  void restart() {
    startNanos = System.nanoTime();
  }

  Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  boolean exceeds(Duration limit) {
    return elapsed().compareTo(limit) >= 0;
  }
}
