package io.skerry.metadata.leader;

import io.grpc.StatusRuntimeException;
import io.skerry.metadata.raft.RefusedException;
import io.skerry.proto.types.ErrorTrailer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Runs periodic tasks on a small thread pool. A failed task is retried; consecutive identical
/// failures are logged once.
///
/// Tasks with the same interval are aligned to run together, because waking a thread costs more
/// than most tasks do.
public final class PeriodicTaskRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
  private static final int THREADS = 4;
  private static final Duration TIMEOUT_AT_CLOSE = Duration.ofSeconds(2);

  /// Retry delay for a triggered task that failed.
  private static final Duration SOON = Duration.ofMillis(100);

  /// Interval at which a triggered task runs even without a trigger.
  private static final Duration WITHOUT_NEWS = Duration.ofSeconds(1);

  private final long beginNanos = System.nanoTime();
  private final ScheduledThreadPoolExecutor executor;

  public PeriodicTaskRunner() {
    executor =
        new ScheduledThreadPoolExecutor(
            THREADS,
            Thread.ofPlatform().name("background-task-", 0).daemon().factory(),
            // tasks are rejected only during shutdown
            new ThreadPoolExecutor.DiscardPolicy()); 
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.setRemoveOnCancelPolicy(true);
  }

  /// One bounded piece of work.
  @FunctionalInterface
  public interface Step {
    void run() throws Exception;
  }

  /// Runs the step repeatedly, at approximately the given interval.
  public void every(Duration pause, String name, Step step) {
    new Runner(name, step, pause, pause).begin();
  }

  /// Runs the step immediately when triggered, shortly after a failure, and otherwise once per
  /// second.
  ///
  /// @return the trigger, which any thread may call
  public Runnable onNews(String name, Step step) {
    Runner runner = new Runner(name, step, WITHOUT_NEWS, SOON);
    runner.begin();
    return runner::news;
  }

  @Override
  public void close() {
    executor.shutdownNow();
    try {
      if (!executor.awaitTermination(TIMEOUT_AT_CLOSE.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn("background task did not stop before the shutdown timeout");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Scheduling state of one task. A task never runs concurrently with itself.
  private final class Runner implements Runnable {
    private final String name;
    private final Step step;
    private final Duration pause;
    private final Duration pauseAfterFailure;
    private Optional<String> lastFailure = Optional.empty();
    private Optional<Future<?>> next = Optional.empty();
    private boolean running;
    private boolean news;

    Runner(String name, Step step, Duration pause, Duration pauseAfterFailure) {
      this.name = name;
      this.step = step;
      this.pause = pause;
      this.pauseAfterFailure = pauseAfterFailure;
    }

    synchronized void begin() {
      schedule(untilNext(pause));
    }

    synchronized void news() {
      news = true;
      if (!running) {
        schedule(0);
      }
    }

    private void schedule(long nanos) {
      next.ifPresent(it -> it.cancel(false));
      next = Optional.of(executor.schedule(this, nanos, TimeUnit.NANOSECONDS));
    }

    @Override
    public void run() {
      synchronized (this) {
        if (running) {
          return; // this run started just as the task was rescheduled
        }
        running = true;
        news = false;
      }
      boolean done = false;
      try {
        done = attempt();
      } finally {
        synchronized (this) {
          running = false;
          schedule(news ? 0 : untilNext(done ? pause : pauseAfterFailure));
        }
      }
    }

    private boolean attempt() {
      try {
        step.run();
        lastFailure = Optional.empty();
        return true;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        report(e);
      }
      return false;
    }

    private void report(Exception e) {
      String failure = e instanceof StatusRuntimeException ? ErrorTrailer.reason(e) : e.toString();
      if (lastFailure.equals(Optional.of(failure))) {
        return;
      }
      lastFailure = Optional.of(failure);
      LoggingEventBuilder line = LOG.atWarn().addKeyValue("task", name);
      if (e.getCause() instanceof RefusedException refused) {
        line.addKeyValue("reason", refused.getMessage()).log("background task rejected");
      } else if (e instanceof StatusRuntimeException) {
        line.addKeyValue("error", failure).log("background task failed");
      } else {
        line.setCause(e).log("background task failed");
      }
    }
  }

  /// Returns the delay until the next tick shared by all tasks with this interval, at least half an
  /// interval away.
  private long untilNext(Duration pause) {
    long now = System.nanoTime() - beginNanos;
    long nanos = pause.toNanos();
    return (now + nanos / 2) / nanos * nanos + nanos - now;
  }
}
