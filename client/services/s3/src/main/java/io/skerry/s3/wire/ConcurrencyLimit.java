package io.skerry.s3.wire;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits how many requests do some expensive work at once. Thread-safe.
public final class ConcurrencyLimit {
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);

  private final Semaphore permits;

  public ConcurrencyLimit(int limit) {
    permits = new Semaphore(limit, true);
  }

  /// Runs work on this thread.
  ///
  /// @throws S3Exception SlowDown if the work cannot start in time
  public <T> T run(Work<T> work) throws IOException {
    try {
      if (!permits.tryAcquire(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw S3Error.SLOW_DOWN.because("The gateway is busy. Reduce the request rate.");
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
