package io.skerry.cli.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// A fixed thread pool for file copies. Its queue is bounded, so that a large tree cannot exhaust
/// memory.
final class TransferPool {
  private static final int QUEUED_PER_THREAD = 16;

  private final BlockingQueue<Optional<Runnable>> queue;
  private final List<Thread> threads = new ArrayList<>();
  private int pending;

  TransferPool(int count) {
    queue = new ArrayBlockingQueue<>(count * QUEUED_PER_THREAD);
    for (int i = 0; i < count; i++) {
      threads.add(Thread.ofPlatform().daemon().name("transfer-" + i).start(this::runWorker));
    }
  }

  /// Submits a task, blocking while the queue is full.
  void add(Runnable job) throws InterruptedException {
    synchronized (this) {
      pending++;
    }
    queue.put(Optional.of(job));
  }

  /// Waits for all submitted tasks. The pool remains usable.
  synchronized void drain() throws InterruptedException {
    while (pending > 0) {
      wait();
    }
  }

  private synchronized void taskFinished() {
    pending--;
    notifyAll();
  }

  private void runWorker() {
    try {
      for (Optional<Runnable> job = queue.take(); job.isPresent(); job = queue.take()) {
        try {
          job.get().run();
        } finally {
          taskFinished();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for all submitted tasks and stops the threads.
  void finish() throws InterruptedException {
    for (int i = 0; i < threads.size(); i++) {
      queue.put(Optional.empty());
    }
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
