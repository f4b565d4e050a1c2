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
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

  /// Retry delay for a triggered task that failed.
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /// Interval at which a triggered task runs even without a trigger.
  private static final Duration FALLBACK_INTERVAL = Duration.ofSeconds(1);

  private final long startNanos = System.nanoTime();
  private final ScheduledThreadPoolExecutor executor;

  public PeriodicTaskRunner(int threads) {
    executor =
        new ScheduledThreadPoolExecutor(
            threads,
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
  public void every(Duration interval, String name, Step step) {
    new Runner(name, step, interval, interval).start();
  }

  /// Runs the step immediately when triggered, shortly after a failure, and otherwise once per
  /// second.
  ///
  /// @return the trigger, which any thread may call
  public Runnable onTrigger(String name, Step step) {
    Runner runner = new Runner(name, step, FALLBACK_INTERVAL, RETRY_DELAY);
    runner.start();
    return runner::trigger;
  }

  @Override
  public void close() {
    executor.shutdownNow();
    try {
      if (!executor.awaitTermination(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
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
    private final Duration interval;
    private final Duration retryDelay;
    private Optional<String> lastFailure = Optional.empty();
    private Optional<Future<?>> next = Optional.empty();
    private boolean running;
    private boolean triggered;

    Runner(String name, Step step, Duration interval, Duration retryDelay) {
      this.name = name;
      this.step = step;
      this.interval = interval;
      this.retryDelay = retryDelay;
    }

    synchronized void start() {
      schedule(nanosUntilNextTick(interval));
    }

    synchronized void trigger() {
      triggered = true;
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
        triggered = false;
      }
      boolean succeeded = false;
      try {
        succeeded = attempt();
      } finally {
        synchronized (this) {
          running = false;
          schedule(triggered ? 0 : nanosUntilNextTick(succeeded ? interval : retryDelay));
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
        logFailure(e);
      }
      return false;
    }

    private void logFailure(Exception e) {
      String failure = e instanceof StatusRuntimeException ? ErrorTrailer.reason(e) : e.toString();
      if (lastFailure.equals(Optional.of(failure))) {
        return;
      }
      lastFailure = Optional.of(failure);
      LoggingEventBuilder event = LOG.atWarn().addKeyValue("task", name);
      if (e.getCause() instanceof RefusedException refused) {
        event.addKeyValue("reason", refused.getMessage()).log("background task rejected");
      } else if (e instanceof StatusRuntimeException) {
        event.addKeyValue("error", failure).log("background task failed");
      } else {
        event.setCause(e).log("background task failed");
      }
    }
  }

  /// Returns the delay until the next tick shared by all tasks with this interval, at least half an
  /// interval away.
  private long nanosUntilNextTick(Duration interval) {
    long now = System.nanoTime() - startNanos;
    long nanos = interval.toNanos();
    return (now + nanos / 2) / nanos * nanos + nanos - now;
  }
}
