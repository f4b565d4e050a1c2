package io.skerry.cli.bench;

import io.skerry.cli.config.FailureReason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Repeats one operation on several threads and records the latency of each execution.
final class Phase {
  private static final int MAX_FAILURES_IN_A_ROW = 20;
  private static final int MAX_SAMPLES = 1 << 22;

  /// The measured operation. Returns false when the thread has no work left.
  interface Operation {
    boolean run(int thread, int count) throws Exception;
  }

  /// The thread count, time limit and maximum number of operations per thread.
  record Limits(int threads, double seconds, int maxCount) {}

  /// The result of a phase.
  ///
  /// @param operations number of successful operations
  /// @param samples their latencies, up to `MAX_SAMPLES` per thread
  /// @param failure the first error message, or empty if there was none
  record Result(
      String name,
      int threads,
      double seconds,
      long operations,
      LatencySamples samples,
      long errors,
      String failure) {
    double rate() {
      return operations / Math.max(seconds, 1e-9);
    }

    /// Returns the latency in microseconds at a quantile between 0 and 1.
    double micros(double quantile) {
      return samples.micros(quantile);
    }
  }

  private final String name;
  private final Limits limits;
  private final Operation operation;
  private final LongAdder operations = new LongAdder();
  private final AtomicLong errors = new AtomicLong();
  private volatile String failure = "";
  private volatile boolean stopped;

  Phase(String name, Limits limits, Operation operation) {
    this.name = name;
    this.limits = limits;
    this.operation = operation;
  }

  Result run() throws InterruptedException {
    CountDownLatch startSignal = new CountDownLatch(1);
    long[][] samples = new long[limits.threads()][];
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < limits.threads(); i++) {
      int number = i;
      samples[i] = new long[0];
      threads.add(
          Thread.ofPlatform()
              .name("bench-" + i)
              .uncaughtExceptionHandler((thread, e) -> recordFailure(e))
              .start(() -> samples[number] = work(number, startSignal)));
    }
    long begin = System.nanoTime();
    startSignal.countDown();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      stopped = true;
      threads.forEach(Thread::interrupt);
      throw e;
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    return new Result(
        name,
        limits.threads(),
        seconds,
        operations.sum(),
        new LatencySamples(samples),
        errors.get(),
        failure);
  }

  private long[] work(int thread, CountDownLatch startSignal) {
    long[] samples = new long[1024];
    int sampleCount = 0;
    int failedInARow = 0;
    try {
      startSignal.await();
      long deadline = System.nanoTime() + (long) (limits.seconds() * 1e9);
      for (int i = 0; i < limits.maxCount() && failedInARow < MAX_FAILURES_IN_A_ROW; i++) {
        long before = System.nanoTime();
        if (before - deadline > 0 || stopped) {
          break;
        }
        if (!attempt(thread, i)) {
          failedInARow++;
          continue;
        }
        failedInARow = 0;
        operations.increment();
        if (sampleCount == samples.length && sampleCount < MAX_SAMPLES) {
          samples = Arrays.copyOf(samples, sampleCount * 2);
        }
        if (sampleCount < samples.length) {
          samples[sampleCount++] = System.nanoTime() - before;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (WorkExhaustedException e) {
      // Normal for a phase that consumes the files of an earlier one.
    }
    return Arrays.copyOf(samples, sampleCount);
  }

  private boolean attempt(int thread, int count) throws WorkExhaustedException {
    boolean more;
    try {
      more = operation.run(thread, count);
    } catch (Exception e) {
      recordFailure(e);
      return false;
    }
    if (!more) {
      throw new WorkExhaustedException();
    }
    return true;
  }

  private void recordFailure(Throwable cause) {
    if (errors.getAndIncrement() == 0) {
      failure = FailureReason.describe(cause);
    }
  }

  /// Signals that a thread has no work left.
  private static final class WorkExhaustedException extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
