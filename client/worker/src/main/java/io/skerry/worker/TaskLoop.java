package io.skerry.worker;

import io.skerry.client.error.SkerryException;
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

/// Polls the metadata groups in turn and runs one task at a time. After each task it sleeps for as
/// long as the task took, so it backs off automatically when the cluster is busy.
final class TaskLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(TaskLoop.class);
  private static final Duration MIN_PAUSE = Duration.ofMillis(20);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(2);
  private static final Duration STOP = Duration.ofSeconds(5);

  private final WorkerTasks tasks;
  private final Supplier<List<Integer>> groups;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final AtomicLong compacted = new AtomicLong();
  private final AtomicLong coded = new AtomicLong();
  private final AtomicLong overtaken = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final Thread thread = Thread.ofPlatform().name("tasks").unstarted(this::run);
  private Optional<String> lastFailure = Optional.empty();

  /// @param groups the metadata groups to poll; empty until the worker has registered
  TaskLoop(WorkerTasks tasks, Supplier<List<Integer>> groups) {
    this.tasks = tasks;
    this.groups = groups;
  }

  void start() {
    thread.start();
  }

  long compacted() {
    return compacted.get();
  }

  long coded() {
    return coded.get();
  }

  /// Returns the number of tasks discarded because of a concurrent write.
  long overtaken() {
    return overtaken.get();
  }

  long failed() {
    return failed.get();
  }

  long bytes() {
    return bytes.get();
  }

  private void run() {
    try {
      while (!stopping.await(round().toMillis(), TimeUnit.MILLISECONDS)) {
        // The loop condition does the work.
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Runs at most one task per group.
  ///
  /// @return the delay before the next round
  private Duration round() throws InterruptedException {
    Duration pause = MAX_PAUSE;
    for (int group : groups.get()) {
      if (stopping.getCount() == 0) {
        break;
      }
      Duration next = step(group);
      pause = next.compareTo(pause) < 0 ? next : pause;
    }
    return pause;
  }

  private Duration step(int group) throws InterruptedException {
    long began = System.nanoTime();
    try {
      Step step = tasks.step(group);
      lastFailure = Optional.empty();
      switch (step.result()) {
        case NOTHING -> {
          return step.next().compareTo(MIN_PAUSE) < 0 ? MIN_PAUSE : step.next();
        }
        case COMPACTED -> compacted.incrementAndGet();
        case CODED -> coded.incrementAndGet();
        case OVERTAKEN -> overtaken.incrementAndGet();
      }
      bytes.addAndGet(step.bytes());
      boolean _ =
          stopping.await(
              Math.min(System.nanoTime() - began, MAX_PAUSE.toNanos()), TimeUnit.NANOSECONDS);
      return MIN_PAUSE;
    } catch (SkerryException e) {
      failed.incrementAndGet();
      report(group, e);
      return PAUSE_AFTER_FAILURE;
    } catch (RuntimeException e) {
      failed.incrementAndGet(); // a bug in one task must not stop the loop
      log.atError().addKeyValue("group", group).setCause(e).log("task failed");
      return MAX_PAUSE;
    }
  }

  /// Logs a failure unless it repeats the previous one.
  private void report(int group, SkerryException e) {
    Optional<String> failure = Optional.of(String.valueOf(e.getMessage()));
    if (stopping.getCount() > 0 && !failure.equals(lastFailure)) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("error", e.getMessage())
          .log("task failed");
    }
    lastFailure = failure;
  }

  /// Waits for the current task and interrupts it after a timeout. An uncommitted task has no
  /// effect.
  @Override
  public void close() {
    stopping.countDown();
    try {
      if (thread.getState() != Thread.State.NEW && !thread.join(STOP)) {
        thread.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
