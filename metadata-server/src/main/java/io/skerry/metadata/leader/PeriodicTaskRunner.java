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

/// Repeats steps with a pause between them, a few at a time. A step that fails is logged, once as
/// long as it fails for the same reason, and comes again.
///
/// Steps with the same pause run one after the other and not spread over it: to wake a thread costs
/// more than most of them.
public final class PeriodicTaskRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
  private static final int THREADS = 4;
  private static final Duration TIMEOUT_AT_CLOSE = Duration.ofSeconds(2);

  /// How soon a step comes again that was to follow news and could not.
  private static final Duration SOON = Duration.ofMillis(100);

  /// Steps that follow news run this often without any, too.
  private static final Duration WITHOUT_NEWS = Duration.ofSeconds(1);

  private final long beginNanos = System.nanoTime();
  private final ScheduledThreadPoolExecutor executor;

  public PeriodicTaskRunner() {
    executor =
        new ScheduledThreadPoolExecutor(
            THREADS,
            Thread.ofPlatform().name("housekeeping-", 0).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy()); // closing
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.setRemoveOnCancelPolicy(true);
  }

  /// One bounded piece of work.
  @FunctionalInterface
  public interface Step {
    void run() throws Exception;
  }

  /// Runs the step again and again, about the pause after each.
  public void every(Duration pause, String name, Step step) {
    new Runner(name, step, pause, pause).begin();
  }

  /// Runs the step at once whenever there is news, soon again while it fails, and every second in
  /// any case.
  ///
  /// @return to be called with news, by any thread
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
        LOG.warn("a background step did not end in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// One step, when it runs next, and the reason it failed for last. Runs once at a time.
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
          return; // began just when it was put forward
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
      LoggingEventBuilder line = LOG.atWarn().addKeyValue("step", name);
      if (e.getCause() instanceof RefusedException refused) {
        line.addKeyValue("why", refused.getMessage()).log("background step refused");
      } else if (e instanceof StatusRuntimeException) {
        line.addKeyValue("why", failure).log("background step failed");
      } else {
        line.setCause(e).log("background step failed");
      }
    }
  }

  /// Nanoseconds until a moment that all steps with this pause share, half a pause away at least.
  private long untilNext(Duration pause) {
    long now = System.nanoTime() - beginNanos;
    long nanos = pause.toNanos();
    return (now + nanos / 2) / nanos * nanos + nanos - now;
  }
}
