package io.skerry.cli.bench;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// While open, interrupts the creating thread on JVM shutdown and gives it time to clean up.
final class InterruptOnSignal {
  private static final long TIMEOUT_SECONDS = 10;

  private final Thread owner = Thread.currentThread();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::interrupt, "bench-shutdown");

  private InterruptOnSignal() {}

  static InterruptOnSignal open() {
    InterruptOnSignal handler = new InterruptOnSignal();
    Runtime.getRuntime().addShutdownHook(handler.hook);
    return handler;
  }

  private void interrupt() {
    owner.interrupt();
    try {
      closed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void close() {
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // Shutdown is already in progress.
    }
  }
}
