package io.skerry.sync;

import io.skerry.sync.SyncStatus.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs passes when an endpoint changes or on a schedule, and retries after failures. Thread-safe.
public final class SyncLoop {
  /// Timers stop during system suspend, so no wait is longer than this.
  private static final long MAX_WAIT_MILLIS = 10_000;

  private static final long PROGRESS_INTERVAL_MILLIS = 500;

  /// What the loop drives, such as a `FolderSync`.
  public interface Target {
    /// Runs one pass.
    SyncReport sync(Scan scan) throws IOException;

    /// Counts unsent local changes without a connection.
    Backlog localBacklog() throws IOException;

    /// Lists unresolved conflicts without a connection.
    List<Conflict> conflicts() throws IOException;

    /// Starts calling `onChange` when either endpoint changes.
    void watch(Runnable onChange) throws IOException;

    /// Aborts the current pass and all later ones.
    void cancel();
  }

  /// Observes the loop. Calls come from any thread, one at a time, and must return quickly.
  public interface Observer {
    /// Reports a changed status.
    default void status(SyncStatus status) {}

    /// Reports a pass that ran to its end, even an empty one, before the resulting status.
    default void passed(SyncReport report) {}
  }

  private final Target target;
  private final Observer observer;
  private volatile SyncStatus status = SyncStatus.INITIAL;
  private volatile boolean stopped;
  private boolean needsWatch;

  /// Guards the fields below. Never held during a call of the target or the observer.
  private final Object lock = new Object();

  private final LongSupplier clock;
  private final PassScheduler scheduler;
  private long startedPasses;
  private long reportedPass;
  private @Nullable SyncReport report;
  private long progressAt;

  /// @param every the interval between passes; empty to watch both endpoints
  /// @throws IllegalArgumentException if the interval is not positive
  public SyncLoop(Target target, Optional<Duration> every, Observer observer) {
    this(
        target,
        every,
        observer,
        new ElapsedClock(() -> System.nanoTime() / 1_000_000, System::currentTimeMillis));
  }

  SyncLoop(Target target, Optional<Duration> every, Observer observer, LongSupplier clock) {
    this.target = target;
    this.observer = observer;
    this.clock = clock;
    scheduler = new PassScheduler(every);
    needsWatch = every.isEmpty();
  }

  /// Runs passes on the calling thread until [#stop] or an interrupt. Call it once.
  public void run() {
    try {
      for (Scan scan = awaitTurn(); scan != null; scan = awaitTurn()) {
        runPass(scan);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      markStopped();
    }
  }

  /// Cancels the target and makes [#run] return. Does not wait for that.
  public void stop() {
    markStopped();
    target.cancel();
  }

  private void markStopped() {
    synchronized (lock) {
      stopped = true;
      lock.notifyAll();
    }
  }

  /// Requests an immediate pass that also retries earlier problems.
  public void wake() {
    synchronized (lock) {
      scheduler.request();
      lock.notifyAll();
    }
  }

  /// Returns the latest status without blocking.
  public SyncStatus status() {
    return status;
  }

  /// Updates the pending counts during a pass. Takes the arguments of [SyncListener#progress].
  public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
    synchronized (lock) {
      long now = clock.getAsLong();
      if (entries >= totalEntries || now < progressAt) {
        return;
      }
      progressAt = now + PROGRESS_INTERVAL_MILLIS;
    }
    // Transfers of other files must not hide a problem that needs the user.
    SyncStatus next =
        status.state() == State.ATTENTION ? status : status.withState(State.SYNCING, "");
    publish(next.withPending(totalEntries - entries, Math.max(0, totalBytes - bytes)));
  }

  /// Requests a pass and waits until one that started after this call has run to its end. Keeps
  /// waiting while the pair is offline or failed.
  ///
  /// @throws CancellationException if the loop stops first
  public SyncReport awaitPass(Duration timeout) throws TimeoutException, InterruptedException {
    long start = System.nanoTime();
    synchronized (lock) {
      long earlierPasses = startedPasses;
      wake();
      while (report == null || reportedPass <= earlierPasses) {
        if (stopped) {
          throw new CancellationException("synchronization has stopped");
        }
        long remaining = TimeUnit.NANOSECONDS.convert(timeout) - (System.nanoTime() - start);
        if (remaining <= 0) {
          String reason = status.message();
          throw new TimeoutException(reason.isEmpty() ? "still synchronizing" : reason);
        }
        TimeUnit.NANOSECONDS.timedWait(lock, remaining);
      }
      return report;
    }
  }

  private void changed() {
    synchronized (lock) {
      long before = scheduler.dueAt();
      scheduler.changed(clock.getAsLong());
      if (scheduler.dueAt() < before) {
        lock.notifyAll();
      }
    }
  }

  private @Nullable Scan awaitTurn() throws InterruptedException {
    synchronized (lock) {
      while (!stopped) {
        long now = clock.getAsLong();
        if (now >= scheduler.dueAt()) {
          startedPasses++;
          return scheduler.start(now);
        }
        lock.wait(Math.min(MAX_WAIT_MILLIS, scheduler.dueAt() - now));
      }
      return null;
    }
  }

  private void runPass(Scan scan) {
    Instant started = Instant.now();
    try {
      if (needsWatch) {
        target.watch(this::changed);
        needsWatch = false;
      }
      SyncReport result = target.sync(scan);
      observer.passed(result);
      publish(status.after(result, started).withConflicts(target.conflicts().size()));
      synchronized (lock) {
        scheduler.finished(scan, result, clock.getAsLong());
        report = result;
        reportedPass = startedPasses;
        lock.notifyAll();
      }
    } catch (UncheckedIOException e) {
      failed(e.getCause() == null ? e : e.getCause());
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
  }

  private void failed(Exception failure) {
    if (stopped) {
      return;
    }
    State state = failure instanceof OfflineException ? State.OFFLINE : State.FAILED;
    SyncStatus next = status.withState(state, describe(failure));
    try {
      Backlog backlog = target.localBacklog();
      next = next.withPending(backlog.files(), backlog.bytes());
      next = next.withConflicts(target.conflicts().size());
    } catch (IOException | RuntimeException e) {
      // The local side is unavailable too, so the last known counts remain.
    }
    publish(next);
    synchronized (lock) {
      scheduler.failed(clock.getAsLong());
    }
  }

  private static String describe(Exception failure) {
    if (failure instanceof FileSystemException local && local.getReason() == null) {
      return local.getMessage() + ": " + local.getClass().getSimpleName();
    }
    String message = failure.getMessage();
    return message == null ? failure.toString() : message;
  }

  private void publish(SyncStatus next) {
    if (!next.equals(status)) {
      status = next;
      observer.status(next);
    }
  }
}
