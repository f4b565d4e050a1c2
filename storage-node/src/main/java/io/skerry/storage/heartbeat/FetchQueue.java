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
  private final FetchConcurrency width;

  /// A cached pool: resizing a fixed pool would discard a thread and its buffers whenever the limit
  /// drops.
  private final ExecutorService threads;

  private int running;

  @FunctionalInterface
  interface Fetch {
    /// @return the nanoseconds of the fetch's duration caused by link latency
    long run();
  }

  FetchQueue(String name, FetchConcurrency width) {
    this.width = width;
    this.threads = Executors.newCachedThreadPool(Thread.ofPlatform().name(name + "-", 0).factory());
  }

  /// @return false if the queue is full or stopped
  synchronized boolean offer(Fetch fetch) {
    boolean taken = !threads.isShutdown() && waiting.offer(fetch);
    dispatch();
    return taken;
  }

  private synchronized void dispatch() {
    while (running < width.now() && !waiting.isEmpty()) {
      Fetch next = waiting.remove();
      threads.execute(() -> run(next));
      running++;
    }
  }

  private void run(Fetch fetch) {
    long began = System.nanoTime();
    long lineNanos = 0;
    try {
      lineNanos = fetch.run();
    } finally {
      ended(System.nanoTime() - began, lineNanos);
    }
  }

  private synchronized void ended(long nanos, long lineNanos) {
    running--;
    width.ended(nanos, lineNanos);
    dispatch();
    if (running == 0) {
      width.rest();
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

  boolean awaitEnd(long seconds) throws InterruptedException {
    return threads.awaitTermination(seconds, TimeUnit.SECONDS);
  }
}
