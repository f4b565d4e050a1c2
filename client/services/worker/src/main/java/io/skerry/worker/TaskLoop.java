package io.skerry.worker;

import io.skerry.client.error.SkerryException;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.worker.task.WorkerTasks;
import io.skerry.worker.task.WorkerTasks.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs tasks on several threads. Each polls the metadata groups in turn and, after rewriting data,
/// sleeps for as long as that took, so it backs off automatically when the cluster is busy.
final class TaskLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TaskLoop.class);
  private static final Duration MIN_DELAY = Duration.ofMillis(20);
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<List<Integer>> groups;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final AtomicLong rangesCompacted = new AtomicLong();
  private final AtomicLong chunksEncoded = new AtomicLong();
  private final AtomicLong packsProcessed = new AtomicLong();
  private final AtomicLong conflicts = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong bytesProcessed = new AtomicLong();
  private final List<Thread> threads;
  private volatile Optional<String> lastFailure = Optional.empty();

  /// @param runners one for each thread
  /// @param groups the metadata groups to poll; empty until the worker has registered
  TaskLoop(List<WorkerTasks> runners, Supplier<List<Integer>> groups) {
    this.groups = groups;
    Thread.Builder builder = Thread.ofPlatform().name("tasks-", 0);
    this.threads = runners.stream().map(tasks -> builder.unstarted(() -> run(tasks))).toList();
  }

  void start() {
    threads.forEach(Thread::start);
  }

  void registerMetrics(ServerMetrics metrics) {
    metrics.counter(
        "skerry_worker_ranges_compacted_total",
        "File ranges rewritten as one chunk.",
        rangesCompacted::get);
    metrics.counter(
        "skerry_worker_chunks_encoded_total",
        "Chunks erasure-coded into shards.",
        chunksEncoded::get);
    metrics.counter(
        "skerry_worker_packs_total",
        "Packs written, checked or repaired in external stores.",
        packsProcessed::get);
    metrics.counter(
        "skerry_worker_processed_bytes_total",
        "File data read and rewritten by tasks.",
        bytesProcessed::get);
    metrics.counter(
        "skerry_worker_task_conflicts_total",
        "Tasks whose result was discarded because of a concurrent write.",
        conflicts::get);
    metrics.counter("skerry_worker_task_failures_total", "Tasks that failed.", failures::get);
  }

  private void run(WorkerTasks tasks) {
    try {
      while (!stopping.await(runRound(tasks).toMillis(), TimeUnit.MILLISECONDS)) {
        // The loop condition does the work.
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Runs at most one task per group.
  ///
  /// @return the delay before the next round
  private Duration runRound(WorkerTasks tasks) throws InterruptedException {
    Duration delay = MAX_DELAY;
    for (int group : groups.get()) {
      if (stopping.getCount() == 0) {
        break;
      }
      Duration next = runTask(tasks, group);
      delay = next.compareTo(delay) < 0 ? next : delay;
    }
    return delay;
  }

  private Duration runTask(WorkerTasks tasks, int group) throws InterruptedException {
    long startNanos = System.nanoTime();
    try {
      Step step = tasks.runNext(group);
      lastFailure = Optional.empty();
      switch (step.result()) {
        case IDLE -> {
          return step.pollDelay().compareTo(MIN_DELAY) < 0 ? MIN_DELAY : step.pollDelay();
        }
        case COMPACTED -> rangesCompacted.incrementAndGet();
        case ENCODED -> chunksEncoded.incrementAndGet();
        case PACKED -> packsProcessed.incrementAndGet();
        case CONFLICT -> conflicts.incrementAndGet();
      }
      bytesProcessed.addAndGet(step.bytes());
      if (step.result() == WorkerTasks.Result.PACKED) {
        return Duration.ZERO; // until it is uploaded, data has no backup
      }
      boolean _ =
          stopping.await(
              Math.min(System.nanoTime() - startNanos, MAX_DELAY.toNanos()), TimeUnit.NANOSECONDS);
      return MIN_DELAY;
    } catch (SkerryException e) {
      failures.incrementAndGet();
      logFailure(group, e);
      return RETRY_DELAY;
    } catch (RuntimeException e) {
      failures.incrementAndGet(); // a bug in one task must not stop the loop
      log.atError().addKeyValue("group", group).setCause(e).log("task failed");
      return MAX_DELAY;
    }
  }

  /// Logs a failure unless it repeats the previous one.
  private void logFailure(int group, SkerryException e) {
    Optional<String> failure = Optional.of(String.valueOf(e.getMessage()));
    if (stopping.getCount() > 0 && !failure.equals(lastFailure)) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("error", e.getMessage())
          .log("task failed");
    }
    lastFailure = failure;
  }

  /// Waits for the current tasks and interrupts them after a timeout. An uncommitted task has no
  /// effect.
  @Override
  public void close() {
    stopping.countDown();
    try {
      long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
      for (Thread thread : threads) {
        if (thread.isAlive() && !thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
          thread.interrupt();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
