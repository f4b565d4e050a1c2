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

/// Asks one group of metadata servers after the other for something to do, and does it step by
/// step. It rests as long as it has worked: when people keep the cluster busy steps take longer,
/// and so do the pauses.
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

  /// @param groups that may have something to do; empty until the worker is a member
  TaskLoop(WorkerTasks tasks, Supplier<List<Integer>> groups) {
    this.tasks = tasks;
    this.groups = groups;
  }

  void start() {
    thread.start();
  }

  /// Stretches of files written again as one chunk.
  long compacted() {
    return compacted.get();
  }

  /// Chunks that were cut into fragments.
  long coded() {
    return coded.get();
  }

  /// The same in vain, since somebody wrote there meanwhile.
  long overtaken() {
    return overtaken.get();
  }

  /// Tasks that could not be done.
  long failed() {
    return failed.get();
  }

  /// Bytes of files read and written again.
  long bytes() {
    return bytes.get();
  }

  private void run() {
    try {
      while (!stopping.await(round().toMillis(), TimeUnit.MILLISECONDS)) {
        // the next round
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// One step for each group.
  ///
  /// @return when to go on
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
      failed.incrementAndGet(); // a fault of the program in one task must not end all others
      log.atError().addKeyValue("group", group).setCause(e).log("task-failed");
      return MAX_PAUSE;
    }
  }

  /// Once as long as it fails for the same reason.
  private void report(int group, SkerryException e) {
    Optional<String> failure = Optional.of(String.valueOf(e.getMessage()));
    if (stopping.getCount() > 0 && !failure.equals(lastFailure)) {
      log.atWarn()
          .addKeyValue("group", group)
          .addKeyValue("why", e.getMessage())
          .log("task-failed");
    }
    lastFailure = failure;
  }

  /// Ends after the step that is under way, or in the middle of it if that takes long: nothing has
  /// changed then.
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
