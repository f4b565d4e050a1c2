package io.skerry.client.nio;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Threads for asynchronous channels that bring none of their own: few, idle ones end, and when all
/// are busy and the queue is full the caller does the work himself.
final class AsyncChannelExecutor {
  private static final int THREADS = 8;
  private static final int QUEUE = 256;
  private static final long IDLE_SECONDS = 10;

  private AsyncChannelExecutor() {}

  static ExecutorService executor() {
    AtomicInteger number = new AtomicInteger();
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE),
            task -> {
              Thread thread = new Thread(task, "skerry-channel-" + number.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            },
            // Also when it was shut down: who waits is to be told that all is closed.
            (work, full) -> work.run());
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }
}
