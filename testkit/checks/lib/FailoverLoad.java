import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Generates metadata load and records when requests first succeed after a leader failure. Half of
/// the threads read and half write.
@SuppressWarnings("DefaultPackage") // launched from source
final class FailoverLoad implements AutoCloseable {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long ERROR_BACKOFF_NANOS = 5_000_000;
  private static final long JOIN_MILLIS = 60_000;

  /// Statistics for either reads or writes. Thread-safe.
  static final class RequestStats {
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong armedAtNanos = new AtomicLong(NEVER);
    private final AtomicLong firstSuccessNanos = new AtomicLong(NEVER);
    private final AtomicLong lastSuccessNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPause = new AtomicLong();

    void resetLongestPause() {
      longestPause.set(0);
    }

    /// Returns the longest gap between successes since the last reset.
    double longestPauseMillis() {
      return longestPause.get() / 1e6;
    }

    /// Starts watching for the first successful request that begins after `nanos`.
    void arm(long nanos) {
      firstSuccessNanos.set(NEVER);
      armedAtNanos.set(nanos);
    }

    boolean succeeded() {
      return firstSuccessNanos.get() != NEVER;
    }

    /// Returns the time from `nanos` to the first success after `arm`.
    double millisSince(long nanos) {
      return (firstSuccessNanos.get() - nanos) / 1e6;
    }

    long successes() {
      return successes.get();
    }

    private void recordSuccess(long startNanos) {
      successes.incrementAndGet();
      long now = System.nanoTime();
      longestPause.accumulateAndGet(
          now - lastSuccessNanos.getAndAccumulate(now, Math::max), Math::max);
      if (startNanos > armedAtNanos.get()) {
        firstSuccessNanos.compareAndSet(NEVER, now);
      }
    }
  }

  private interface Call {
    void run() throws SkerryException;
  }

  private final RequestStats reads = new RequestStats();
  private final RequestStats writes = new RequestStats();
  private final AtomicLong errors = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  /// Starts the threads. `dir` must exist and be empty.
  FailoverLoad(FileSystem files, String dir, int threadCount) {
    for (int i = 0; i < threadCount; i++) {
      boolean reader = i % 2 == 0;
      Call call = reader ? () -> files.stat(dir) : createOrDelete(files, dir + "/" + i);
      RequestStats stats = reader ? reads : writes;
      threads.add(Thread.ofPlatform().daemon().name("load-" + i).start(() -> loop(stats, call)));
    }
  }

  private static Call createOrDelete(FileSystem files, String path) {
    AtomicLong calls = new AtomicLong();
    return () -> {
      if (calls.getAndIncrement() % 2 == 0) {
        files.createDirectory(path, 0755);
      } else {
        files.removeDirectory(path);
      }
    };
  }

  RequestStats reads() {
    return reads;
  }

  RequestStats writes() {
    return writes;
  }

  /// Returns the number of requests that failed despite the client library's retries.
  long errors() {
    return errors.get();
  }

  private void loop(RequestStats stats, Call call) {
    while (!closed) {
      long startNanos = System.nanoTime();
      try {
        call.run();
        stats.recordSuccess(startNanos);
      } catch (SkerryException e) {
        errors.incrementAndGet();
        LockSupport.parkNanos(ERROR_BACKOFF_NANOS);
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      for (Thread thread : threads) {
        thread.join(JOIN_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
