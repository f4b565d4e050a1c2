package io.skerry.proto.parallel;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs a task and the tasks that it forks, on a bounded number of helper threads.
///
/// - Nothing is queued. If all helpers are busy, a task runs on the thread that forks it.
/// - The first failure stops the group: no further task starts, and [#run] throws that failure.
/// - An interrupt of the thread in [#run] stops the group and interrupts its helpers.
/// - No task is running when [#run] returns or throws. Tasks must therefore bound their own waits.
///
/// Any task may fork. A group can run again unless it has stopped.
public final class ForkGroup {
  private static final long IDLE_THREAD_SECONDS = 10;

  /// Enough to recurse into the deepest possible tree.
  private static final long DEEP_STACK_BYTES = 32 << 20;

  private static final Executor THREADS = newPool(0);
  private static final Executor DEEP_STACK_THREADS = newPool(DEEP_STACK_BYTES);

  private final Semaphore helpers;
  private final List<Option> options;

  // Guarded by this.
  private final Set<Thread> running = new HashSet<>();
  private int unfinished;

  private volatile @Nullable Throwable failure;

  /// Work that may perform I/O.
  public interface Task {
    void run() throws IOException;
  }

  /// Changes how a group runs its tasks.
  public enum Option {
    /// A failure interrupts the running helpers instead of letting their tasks finish.
    INTERRUPT_ON_FAILURE,
    /// All tasks, including the first, run on helpers whose stacks allow deep recursion.
    DEEP_STACK
  }

  /// @param helpers the maximum number of threads besides the one that calls [#run]
  public ForkGroup(int helpers, Option... options) {
    this(new Semaphore(helpers), options);
  }

  ForkGroup(Semaphore helpers, Option... options) {
    this.helpers = helpers;
    this.options = List.of(options);
  }

  /// Runs a task and waits until it and all forked tasks have ended.
  ///
  /// @throws InterruptedIOException if this thread is interrupted before any task fails; its
  ///   interrupt status stays set
  /// @throws IOException the first failure, which is rethrown unchanged if it is unchecked
  public void run(Task root) throws IOException {
    execute(options.contains(Option.DEEP_STACK) ? () -> fork(root) : root);
    awaitHelpers();
    Throwable first = failure;
    if (first instanceof IOException e) {
      throw e;
    } else if (first instanceof RuntimeException e) {
      throw e;
    } else if (first instanceof Error e) {
      throw e;
    }
  }

  /// Starts a task on a helper, or runs it on this thread if none is free. Its failure is thrown by
  /// [#run], not here.
  ///
  /// @throws CancellationException if the group has stopped; the forking task should propagate it
  public void fork(Task task) {
    if (!tryFork(task)) {
      execute(task);
    }
  }

  /// Starts a task only if a helper is free, and returns whether one was.
  boolean tryFork(Task task) {
    requireActive();
    if (!helpers.tryAcquire()) {
      return false;
    }
    synchronized (this) {
      unfinished++;
    }
    try {
      (options.contains(Option.DEEP_STACK) ? DEEP_STACK_THREADS : THREADS)
          .execute(() -> help(task));
    } catch (RuntimeException | Error e) { // the system has no more threads
      finish();
      throw e;
    }
    return true;
  }

  /// Throws `CancellationException` if the group has stopped or this thread is interrupted.
  void requireActive() {
    if (failure == null && Thread.currentThread().isInterrupted()) {
      stop(new InterruptedIOException("interrupted"), /* interrupt= */ true);
    }
    if (failure != null) {
      throw new CancellationException("another task has failed or was interrupted");
    }
  }

  private void help(Task task) {
    synchronized (this) {
      running.add(Thread.currentThread());
    }
    try {
      execute(task);
    } finally {
      synchronized (this) {
        running.remove(Thread.currentThread()); // the pool clears any interrupt before reuse
        finish();
      }
    }
  }

  private synchronized void finish() {
    helpers.release();
    if (--unfinished == 0) {
      notifyAll();
    }
  }

  private void execute(Task task) {
    try {
      requireActive();
      task.run();
    } catch (IOException | RuntimeException | Error e) {
      stop(e, failure == null && options.contains(Option.INTERRUPT_ON_FAILURE));
    }
  }

  private synchronized void stop(Throwable cause, boolean interrupt) {
    if (failure == null) {
      failure = cause;
    }
    if (interrupt) {
      running.forEach(Thread::interrupt);
    }
  }

  private synchronized void awaitHelpers() {
    boolean interrupted = false;
    while (unfinished > 0 || Thread.currentThread().isInterrupted()) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
        stop(new InterruptedIOException("interrupted"), /* interrupt= */ true);
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// The groups' permits bound the number of threads.
  private static Executor newPool(long stackBytes) {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_THREAD_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        task -> {
          Thread thread = new Thread(null, task, "skerry-parallel", stackBytes);
          thread.setDaemon(true);
          return thread;
        });
  }
}
