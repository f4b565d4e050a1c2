package io.skerry.sync.namespace;

import io.skerry.client.error.SkerryException;
import io.skerry.sync.internal.cluster.ClusterErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Runs a task and the tasks that it forks. Nothing is queued: when all threads are busy, a task
/// runs on the thread that forks it. The first failure ends all tasks. Thread-safe; for one use.
final class TaskGroup {
  private static final int THREADS = 32;

  /// Enough to recurse into the deepest possible tree.
  private static final long STACK_BYTES = 32 << 20;

  private static final long WAIT_SECONDS = 30;

  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          0,
          THREADS,
          WAIT_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          task -> {
            Thread thread = new Thread(null, task, "skerry-mirror-task", STACK_BYTES);
            thread.setDaemon(true);
            return thread;
          },
          new ThreadPoolExecutor.CallerRunsPolicy());
  private final AtomicLong unfinished = new AtomicLong();
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();

  interface Task {
    void run() throws IOException;
  }

  void fork(Task task) throws InterruptedIOException {
    if (done.isDone()) {
      throw new InterruptedIOException("interrupted");
    }
    unfinished.incrementAndGet();
    pool.execute(
        () -> {
          try {
            task.run();
            if (unfinished.decrementAndGet() == 0) {
              done.complete(true);
            }
          } catch (IOException | RuntimeException | Error e) {
            done.completeExceptionally(e);
          }
        });
  }

  /// Returns when all tasks have ended.
  ///
  /// @throws InterruptedIOException if this thread is interrupted
  void run(Task root) throws IOException {
    try {
      fork(root);
      try {
        done.get();
      } finally {
        done.complete(false);
        pool.shutdownNow();
        pool.awaitTermination(WAIT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      Throwable cause =
          e.getCause() instanceof UncheckedIOException io ? io.getCause() : e.getCause();
      if (cause instanceof IOException io) {
        throw io instanceof SkerryException failure ? ClusterErrors.ofRoot(failure) : io;
      }
      throw new IllegalStateException(e);
    }
  }
}
