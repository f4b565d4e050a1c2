package io.skerry.cli.parallel;

import java.util.concurrent.Semaphore;

/// Goes into several directories at a time, since making or listing one takes a round trip.
public final class ParallelTraversal {
  private final int helpers;
  private final Semaphore free;

  public ParallelTraversal(int helpers) {
    this.helpers = helpers;
    this.free = new Semaphore(helpers);
  }

  /// Beside the caller if a helper is free, and otherwise here and now: nothing is ever queued.
  public void run(Runnable descent) {
    if (!free.tryAcquire()) {
      descent.run();
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("descent")
        .start(
            () -> {
              try {
                descent.run();
              } finally {
                free.release();
              }
            });
  }

  /// Returns when all have ended, also those that others have begun.
  public void drain() throws InterruptedException {
    free.acquire(helpers);
    free.release(helpers);
  }
}
