package io.skerry.console.http;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpStatus;

/// Keeps requests from accumulating while the cluster is unavailable. Thread-safe.
final class CallLimiter {
  private final Semaphore permits;
  private final Duration queryTimeout;

  CallLimiter(int maxCalls, Duration queryTimeout) {
    this.permits = new Semaphore(maxCalls);
    this.queryTimeout = queryTimeout;
  }

  /// Runs a call to its end, or refuses it if too many are running.
  <T> T run(Callable<T> call) throws Exception {
    if (!permits.tryAcquire()) {
      throw new ApiException(
          HttpStatus.SERVICE_UNAVAILABLE_503,
          "BUSY",
          "Too many requests are in progress; try again");
    }
    try {
      return call.call();
    } finally {
      permits.release();
    }
  }

  /// Like [#run], but interrupts the call after the query timeout.
  <T> T query(Callable<T> call) throws InterruptedException {
    FutureTask<T> task = new FutureTask<>(() -> run(call));
    Thread.ofVirtual().name("console-query").start(task);
    try {
      return task.get(queryTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw ApiException.of(Objects.requireNonNullElse(e.getCause(), e));
    } catch (TimeoutException e) {
      throw new ApiException(
          HttpStatus.SERVICE_UNAVAILABLE_503,
          "UNAVAILABLE",
          "The cluster did not respond within " + queryTimeout.toSeconds() + " seconds");
    } finally {
      task.cancel(true);
    }
  }
}
