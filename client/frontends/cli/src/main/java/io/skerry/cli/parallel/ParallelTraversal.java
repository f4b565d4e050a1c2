package io.skerry.cli.parallel;

import java.util.concurrent.Semaphore;

/// Processes directories concurrently to hide the round trip that creating or listing each one
/// takes.
public final class ParallelTraversal {
  private final int helpers;
  private final Semaphore permits;

  public ParallelTraversal(int helpers) {
    this.helpers = helpers;
    this.permits = new Semaphore(helpers);
  }

  /// Runs the task on a helper thread if one is available, or else on the calling thread. Never
  /// queues.
  public void run(Runnable task) {
    if (!permits.tryAcquire()) {
      task.run();
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("traversal")
        .start(
            () -> {
              try {
                task.run();
              } finally {
                permits.release();
              }
            });
  }

  /// Waits for all tasks, including those started by other tasks.
  public void drain() throws InterruptedException {
    permits.acquire(helpers);
    permits.release(helpers);
  }
}
