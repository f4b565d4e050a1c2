package io.skerry.web;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Limits how many requests do some expensive work at once. Thread-safe.
public final class ConcurrencyLimit {
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);

  private final Semaphore permits;

  private final Supplier<IOException> busy;

  /// @param busy creates the failure for work that cannot start within 20 seconds
  public ConcurrencyLimit(int limit, Supplier<IOException> busy) {
    this.busy = busy;
    permits = new Semaphore(limit, true);
  }

  /// Runs work on this thread.
  public <T> T run(Work<T> work) throws IOException {
    try {
      if (!permits.tryAcquire(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw busy.get();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    try {
      return work.run();
    } finally {
      permits.release();
    }
  }
}
