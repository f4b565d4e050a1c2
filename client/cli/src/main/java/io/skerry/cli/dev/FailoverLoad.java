package io.skerry.cli.dev;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Generates metadata load and records when requests first succeed after a leader failure. Half of
/// the threads read and half write.
final class FailoverLoad implements AutoCloseable {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long ERROR_PAUSE_NANOS = 5_000_000;
  private static final long JOIN_MILLIS = 60_000;

  /// Statistics for either reads or writes. Thread-safe.
  static final class Kind {
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong dead = new AtomicLong(NEVER);
    private final AtomicLong first = new AtomicLong(NEVER);
    private final AtomicLong last = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPause = new AtomicLong();

    void forgetPauses() {
      longestPause.set(0);
    }

    /// Returns the longest gap between successes since the last reset.
    double longestPauseMillis() {
      return longestPause.get() / 1e6;
    }

    /// Starts watching for the first successful request that begins after `nanos`.
    void arm(long nanos) {
      first.set(NEVER);
      dead.set(nanos);
    }

    boolean succeeded() {
      return first.get() != NEVER;
    }

    /// Returns the time from `nanos` to the first success after `arm`.
    double millisSince(long nanos) {
      return (first.get() - nanos) / 1e6;
    }

    long successes() {
      return successes.get();
    }

    private void count(long begun) {
      successes.incrementAndGet();
      long now = System.nanoTime();
      longestPause.accumulateAndGet(now - last.getAndAccumulate(now, Math::max), Math::max);
      if (begun > dead.get()) {
        first.compareAndSet(NEVER, now);
      }
    }
  }

  private interface Call {
    void run() throws SkerryException;
  }

  private final Kind reads = new Kind();
  private final Kind changes = new Kind();
  private final AtomicLong errors = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean ended;

  /// Starts the threads. `dir` must exist and be empty.
  FailoverLoad(FileSystem files, String dir, int threadCount) {
    for (int i = 0; i < threadCount; i++) {
      boolean reader = i % 2 == 0;
      Call call = reader ? () -> files.stat(dir) : makeOrRemove(files, dir + "/" + i);
      Kind kind = reader ? reads : changes;
      threads.add(Thread.ofPlatform().daemon().name("load-" + i).start(() -> loop(kind, call)));
    }
  }

  private static Call makeOrRemove(FileSystem files, String path) {
    AtomicLong calls = new AtomicLong();
    return () -> {
      if (calls.getAndIncrement() % 2 == 0) {
        files.makeDirectory(path, 0755);
      } else {
        files.removeDirectory(path);
      }
    };
  }

  Kind reads() {
    return reads;
  }

  Kind changes() {
    return changes;
  }

  /// Returns the number of requests that failed despite the client library's retries.
  long errors() {
    return errors.get();
  }

  private void loop(Kind kind, Call call) {
    while (!ended) {
      long begun = System.nanoTime();
      try {
        call.run();
        kind.count(begun);
      } catch (SkerryException e) {
        errors.incrementAndGet();
        LockSupport.parkNanos(ERROR_PAUSE_NANOS);
      }
    }
  }

  @Override
  public void close() {
    ended = true;
    try {
      for (Thread thread : threads) {
        thread.join(JOIN_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
