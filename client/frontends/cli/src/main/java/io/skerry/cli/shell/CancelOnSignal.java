package io.skerry.cli.shell;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// While open, turns Ctrl-C and SIGTERM into the cancellation of a command, and delays the exit
/// until its unfinished files are put away.
public final class CancelOnSignal implements AutoCloseable {
  /// A command that takes longer to stop is waiting for a pipe or an unreachable server.
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::cancel, "cancel-on-signal");
  private final CountDownLatch signal = new CountDownLatch(1);
  private volatile Runnable action = () -> {};

  private final Duration timeout;

  public CancelOnSignal() {
    this(DEFAULT_TIMEOUT);
  }

  /// @param timeout how long the exit waits for the command
  public CancelOnSignal(Duration timeout) {
    this.timeout = timeout;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// Sets the idempotent action for a signal, and runs it at once if one has arrived.
  public void onSignal(Runnable value) {
    action = value;
    if (signal.getCount() == 0) {
      value.run();
    }
  }

  /// Returns whether a signal or an interrupt arrives within `timeout`, or has arrived earlier.
  public boolean await(Duration timeout) {
    try {
      return signal.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private void cancel() {
    signal.countDown();
    action.run();
    try {
      boolean _ = closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS);

    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Does not return after a signal, so that the process exits with the signal's status.
  @Override
  public void close() {
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      new Semaphore(0).acquireUninterruptibly();
    }
  }
}
