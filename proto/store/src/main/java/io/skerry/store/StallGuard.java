package io.skerry.store;

import io.skerry.store.StoreException.Kind;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/// Runs each request to a store on its own thread and abandons it when it makes no progress.
/// Neither a write to a socket nor a call to a hung network file system has a timeout of its own,
/// and a fixed deadline would fail large objects on slow links. Thread-safe.
final class StallGuard {
  /// Time without progress after which a request fails.
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Bounds the threads that a hung file system can hold.
  private static final int MAX_REQUESTS = 256;

  /// A write ends with a wait for buffers to drain, during which no progress is visible.
  private static final int WRITE_TIMEOUT_FACTOR = 3;

  private final StoreDescriptor store;
  private final ThreadFactory threads;
  private final Duration timeout;
  private final Semaphore requests = new Semaphore(MAX_REQUESTS);

  interface Request<T> {
    /// @param progress to be run whenever some data has been transferred
    T run(Runnable progress) throws StoreException;
  }

  StallGuard(StoreDescriptor store, ThreadFactory threads, Duration timeout) {
    this.store = store;
    this.threads = threads;
    this.timeout = timeout;
  }

  <T> T run(Request<T> request) throws StoreException {
    return run(request, timeout);
  }

  private <T> T run(Request<T> request, Duration limit) throws StoreException {
    if (!requests.tryAcquire()) {
      throw new StoreException(Kind.UNAVAILABLE, store, "too many requests are unanswered");
    }
    AtomicLong progressNanos = new AtomicLong(System.nanoTime());
    var task = new FutureTask<>(() -> request.run(() -> progressNanos.set(System.nanoTime())));
    threads
        .newThread(() -> {
          task.run();
          requests.release();
        })
        .start();
    try {
      return await(task, progressNanos, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(Kind.UNAVAILABLE, store, "the request was interrupted");
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case StoreException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    } finally {
      if (!task.isDone()) {
        // Interrupting a thread waits for its channel to close, which a hung file system prevents.
        threads.newThread(() -> task.cancel(true)).start();
      }
    }
  }

  <T> T runWrite(Request<T> request) throws StoreException {
    return run(request, timeout.multipliedBy(WRITE_TIMEOUT_FACTOR));
  }

  private <T> T await(FutureTask<T> task, AtomicLong progressNanos, Duration limit)
      throws InterruptedException, ExecutionException, StoreException {
    while (true) {
      long seen = progressNanos.get();
      try {
        return task.get(seen + limit.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (progressNanos.get() == seen) {
          String from = store.endpoint().isEmpty() ? "" : " from " + store.endpoint();
          throw new StoreException(
              Kind.UNAVAILABLE,
              store,
              "no response"
                  + from
                  + " for "
                  + limit.toSeconds()
                  + " s; check the store and the network");
        }
      }
    }
  }
}
