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

/// The queue of a pool whose tasks begin in order, on the thread that has worked last: its stack
/// and buffers are still in the processor's caches. Java's own queues wake the one that has slept
/// longest, so that one stream goes round all threads (ADR 0117).
@SuppressWarnings("serial") // only its pool has it, and waits by take() alone
final class WorkQueue extends LinkedBlockingQueue<Runnable> {
  private final ReentrantLock lock = new ReentrantLock();

  /// One for each thread that waits, the newest first.
  private final Deque<Condition> idle = new ArrayDeque<>();

  private WorkQueue() {}

  /// A fixed pool. Its callers must bound how many tasks wait.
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

  /// A signal that meets an interrupt loses no task: the pool's thread asks again.
  @Override
  public Runnable take() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      Runnable task = poll();
      while (task == null) {
        Condition turn = lock.newCondition();
        idle.push(turn);
        try {
          turn.await();
        } finally {
          idle.remove(turn);
        }
        task = poll();
      }
      return task;
    } finally {
      lock.unlock();
    }
  }
}
