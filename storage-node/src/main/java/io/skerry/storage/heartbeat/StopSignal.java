package io.skerry.storage.heartbeat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A sleep between loop iterations that another thread can end to stop the loop.
final class StopSignal {
  private final CountDownLatch stopped = new CountDownLatch(1);

  /// @return true if the time elapsed, false if stopped or interrupted
  boolean sleep(long millis) {
    try {
      return !stopped.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  void stop() {
    stopped.countDown();
  }
}
