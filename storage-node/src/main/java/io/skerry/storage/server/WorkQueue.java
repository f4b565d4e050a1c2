package io.skerry.storage.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A FIFO task queue that wakes the most recently active thread, whose stack and buffers are still
/// in the CPU caches. The JDK's queues wake the longest-idle thread, which rotates one stream
/// through all threads (ADR 0032).
@SuppressWarnings("serial") // never serialized; the pool blocks only in take()
final class WorkQueue extends LinkedBlockingQueue<Runnable> {
  private final ReentrantLock lock = new ReentrantLock();

  /// One condition per idle thread, most recent first.
  private final Deque<Condition> idle = new ArrayDeque<>();

  private WorkQueue() {}

  /// Creates a fixed-size pool. The queue is unbounded, so callers must limit their submissions.
  static ExecutorService pool(int threads, ThreadFactory factory) {
    return new ThreadPoolExecutor(threads, threads, 0, TimeUnit.SECONDS, new WorkQueue(), factory);
  }

  @Override
  public boolean offer(Runnable task) {
    lock.lock();
    try {
      boolean added = super.offer(task);
      if (!idle.isEmpty()) {
        idle.pop().signal();
      }
      return added;
    } finally {
      lock.unlock();
    }
  }

  /// A signal that races with an interrupt loses no task, because the pool's thread calls this
  /// again.
  @Override
  public Runnable take() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      Runnable task = poll();
      while (task == null) {
        Condition wakeup = lock.newCondition();
        idle.push(wakeup);
        try {
          wakeup.await();
        } finally {
          idle.remove(wakeup);
        }
        task = poll();
      }
      return task;
    } finally {
      lock.unlock();
    }
  }
}
