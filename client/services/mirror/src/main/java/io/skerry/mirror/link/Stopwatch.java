package io.skerry.mirror.link;

import java.time.Duration;

/// Measures the time since its creation or restart with the monotonic clock. Thread-safe.
public final class Stopwatch {
  private volatile long startNanos = System.nanoTime();

  public void restart() {
    startNanos = System.nanoTime();
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  public boolean exceeds(Duration limit) {
    return elapsed().compareTo(limit) >= 0;
  }
}
