package io.skerry.storage.heartbeat;

import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Runs fetches in their order, as many at a time as a {@link FetchConcurrency} says.
final class FetchQueue {
  static final int MAX_WAITING = 256;

  private final Queue<Fetch> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
  private final FetchConcurrency width;

  /// A pool that is resized would end a thread, with its buffers, at each step down.
  private final ExecutorService threads;

  private int running;

  @FunctionalInterface
  interface Fetch {
    /// @return nanoseconds of its time that distance explains
    long run();
  }

  FetchQueue(String name, FetchConcurrency width) {
    this.width = width;
    this.threads = Executors.newCachedThreadPool(Thread.ofPlatform().name(name + "-", 0).factory());
  }

  /// @return false if too many wait, or it has been stopped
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

  /// Drops what waits and interrupts what runs.
  synchronized void stop() {
    waiting.clear();
    threads.shutdownNow();
  }

  boolean awaitEnd(long seconds) throws InterruptedException {
    return threads.awaitTermination(seconds, TimeUnit.SECONDS);
  }
}
