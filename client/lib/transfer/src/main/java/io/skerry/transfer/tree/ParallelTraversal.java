package io.skerry.transfer.tree;

import java.util.concurrent.Semaphore;

/// Processes directories concurrently to hide the round trip that creating or listing each one
/// takes.
final class ParallelTraversal {
  private final int helpers;
  private final Semaphore permits;

  ParallelTraversal(int helpers) {
    this.helpers = helpers;
    this.permits = new Semaphore(helpers);
  }

  /// Runs the task on a helper thread if one is available, or else on the calling thread. Never
  /// queues.
  void run(Runnable task) {
    if (!permits.tryAcquire()) {
      task.run();
      return;
    }
    Thread helper =
        new Thread(
            () -> {
              try {
                task.run();
              } finally {
                permits.release();
              }
            },
            "traversal");
    helper.setDaemon(true);
    helper.start();
  }

  /// Waits for all tasks, including those started by other tasks.
  void drain() throws InterruptedException {
    permits.acquire(helpers);
    permits.release(helpers);
  }
}
