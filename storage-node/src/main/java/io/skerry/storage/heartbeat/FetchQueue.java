package io.skerry.storage.heartbeat;

import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Runs fetches in FIFO order under a {@link FetchConcurrency} limit. Thread-safe.
final class FetchQueue {
  static final int MAX_WAITING = 256;

  private final Queue<Fetch> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
  private final FetchConcurrency concurrency;

  /// A cached pool: resizing a fixed pool would discard a thread and its buffers whenever the limit
  /// drops.
  private final ExecutorService threads;

  private int running;

  @FunctionalInterface
  interface Fetch {
    /// @return the nanoseconds of the fetch's duration caused by link latency
    long run();
  }

  FetchQueue(String name, FetchConcurrency concurrency) {
    this.concurrency = concurrency;
    this.threads = Executors.newCachedThreadPool(Thread.ofPlatform().name(name + "-", 0).factory());
  }

  /// @return false if the queue is full or stopped
  synchronized boolean offer(Fetch fetch) {
    boolean accepted = !threads.isShutdown() && waiting.offer(fetch);
    dispatch();
    return accepted;
  }

  private synchronized void dispatch() {
    while (running < concurrency.limit() && !waiting.isEmpty()) {
      Fetch next = waiting.remove();
      threads.execute(() -> run(next));
      running++;
    }
  }

  private void run(Fetch fetch) {
    long startNanos = System.nanoTime();
    long networkNanos = 0;
    try {
      networkNanos = fetch.run();
    } finally {
      onCompleted(System.nanoTime() - startNanos, networkNanos);
    }
  }

  private synchronized void onCompleted(long nanos, long networkNanos) {
    running--;
    concurrency.onCompleted(nanos, networkNanos);
    dispatch();
    if (running == 0) {
      concurrency.reset();
    }
  }

  synchronized int running() {
    return running;
  }

  /// Discards queued fetches and interrupts running ones.
  synchronized void stop() {
    waiting.clear();
    threads.shutdownNow();
  }

  boolean awaitTermination(long seconds) throws InterruptedException {
    return threads.awaitTermination(seconds, TimeUnit.SECONDS);
  }
}
