package io.skerry.metadata.leader;

import io.grpc.StatusRuntimeException;
import io.skerry.daemon.runtime.Ticks;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.raft.RefusedException;
import io.skerry.proto.wire.ErrorTrailer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Runs periodic tasks on a small thread pool. A failed task is retried; consecutive identical
/// failures are logged once.
///
/// Tasks with the same interval are aligned to run together, because waking a thread costs more
/// than most tasks do. Most run less often on a quiet server; see [TaskSchedule].
public final class PeriodicTaskRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

  /// Retry delay for a triggered task that failed.
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final ScheduledExecutorService executor;
  private final LongSupplier nanoClock;
  private final List<Runner> runners = new CopyOnWriteArrayList<>();

  /// Whether any task may be waiting for longer than its regular interval.
  private final AtomicBoolean slowed = new AtomicBoolean();

  private volatile long changedAtNanos;

  /// @param executor runs the tasks, and is shut down with this runner
  public PeriodicTaskRunner(ScheduledExecutorService executor, LongSupplier nanoClock) {
    this.executor = executor;
    this.nanoClock = nanoClock;
    this.changedAtNanos = nanoClock.getAsLong();
  }

  public PeriodicTaskRunner(int threads) {
    this(newExecutor(threads), System::nanoTime);
  }

  private static ScheduledExecutorService newExecutor(int threads) {
    var executor =
        new ScheduledThreadPoolExecutor(
            threads,
            Thread.ofPlatform().name("background-task-", 0).daemon().factory(),
            // tasks are rejected only during shutdown
            new ThreadPoolExecutor.DiscardPolicy());
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.setRemoveOnCancelPolicy(true);
    return executor;
  }

  /// One bounded piece of work.
  @FunctionalInterface
  public interface Step {
    void run() throws Exception;
  }

  /// Runs the step repeatedly, at approximately the intervals of the schedule.
  public void every(TaskSchedule schedule, String name, Step step) {
    new Runner(name, step, schedule, schedule.interval()).start();
  }

  /// Like [#every], but also runs the step immediately when triggered, and shortly after a failure.
  ///
  /// @return the trigger, which any thread may call
  public Runnable onTrigger(TaskSchedule schedule, String name, Step step) {
    Runner runner = new Runner(name, step, schedule, RETRY_DELAY);
    runner.start();
    return runner::trigger;
  }

  /// Reports the changes of all current and future replicas to [#onChange].
  public void watch(LocalGroups groups) {
    groups.addInitializer(replica -> {
      replica.onChanged(this::onChange);
      onChange();
    });
  }

  /// Returns all tasks to their regular intervals. Does not block, and is cheap on a busy server.
  void onChange() {
    changedAtNanos = nanoClock.getAsLong();
    if (slowed.get() && slowed.getAndSet(false)) {
      runners.forEach(Runner::resume);
    }
  }

  private boolean isQuiet() {
    return nanoClock.getAsLong() - changedAtNanos >= TaskSchedule.QUIET_AFTER.toNanos();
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
    private final TaskSchedule schedule;
    private final Duration retryDelay;
    private Optional<String> lastFailure = Optional.empty();
    private Optional<Future<?>> next = Optional.empty();
    private boolean running;
    private boolean triggered;
    private boolean slow;

    Runner(String name, Step step, TaskSchedule schedule, Duration retryDelay) {
      this.name = name;
      this.step = step;
      this.schedule = schedule;
      this.retryDelay = retryDelay;
    }

    synchronized void start() {
      runners.add(this);
      schedule(nanosUntilNextTick(schedule.interval()));
    }

    synchronized void resume() {
      if (slow && !running && !triggered) {
        slow = false;
        schedule(Ticks.nanosUntilNext(schedule.interval(), nanoClock.getAsLong()));
      }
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
      Duration interval = retryDelay;
      try {
        interval = attempt();
      } finally {
        synchronized (this) {
          running = false;
          slow = interval.compareTo(schedule.interval()) > 0;
          if (slow) {
            slowed.set(true);
          }
          // Checks again after setting the flag, which a concurrent change may have missed.
          interval = slow && !isQuiet() ? schedule.interval() : interval;
          schedule(triggered ? 0 : nanosUntilNextTick(interval));
        }
      }
    }

    /// Returns the interval until the next run.
    private Duration attempt() {
      try {
        step.run();
        lastFailure = Optional.empty();
        return isQuiet() ? schedule.quietInterval() : schedule.interval();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        logFailure(e);
      }
      return retryDelay;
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
    long half = interval.toNanos() / 2;
    return half + Ticks.nanosUntilNext(interval, nanoClock.getAsLong() + half);
  }
}
