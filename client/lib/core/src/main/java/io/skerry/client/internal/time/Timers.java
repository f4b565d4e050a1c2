package io.skerry.client.internal.time;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Creates executors with daemon threads, which do not prevent JVM exit.
public final class Timers {
  private static final long IDLE_SECONDS = 10;

  private Timers() {}

  /// Returns a single-threaded scheduler.
  public static ScheduledThreadPoolExecutor newScheduler(String name) {
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(1, task -> newDaemon(name, task));
    executor.setRemoveOnCancelPolicy(true);
    return executor;
  }

  /// Returns a pool whose threads start on demand and exit when idle.
  ///
  /// @param queueCapacity tasks beyond this limit are rejected
  public static ThreadPoolExecutor newPool(String name, int threads, int queueCapacity) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(queueCapacity),
            task -> newDaemon(name, task));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /// Returns an unstarted daemon thread.
  public static Thread newDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /// Submits a task, or runs it on the calling thread if no thread can be started.
  public static void executeOrRunInline(Executor threads, Runnable task) {
    try {
      threads.execute(task);
    } catch (OutOfMemoryError e) {
      task.run();
    }
  }

  /// Passes a failure to the uncaught exception handler; a scheduled future would swallow it.
  public static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }
}
