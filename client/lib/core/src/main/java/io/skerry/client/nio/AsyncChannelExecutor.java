package io.skerry.client.nio;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Default executor for asynchronous channels: a small pool whose idle threads exit. When the queue
/// is full, tasks run on the calling thread.
final class AsyncChannelExecutor {
  private static final int THREADS =
      Math.max(8, Math.min(Runtime.getRuntime().availableProcessors(), 64));
  private static final int QUEUE_CAPACITY = 256;
  private static final long IDLE_SECONDS = 10;

  private AsyncChannelExecutor() {}

  static ExecutorService create() {
    AtomicInteger threadCounter = new AtomicInteger();
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE_CAPACITY),
            task -> {
              Thread thread = new Thread(task, "skerry-channel-" + threadCounter.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            },
            // Unlike CallerRunsPolicy, also run the task after shutdown, so its future fails
            // instead of hanging.
            (work, pool) -> work.run());
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }
}
