package io.skerry.cli.transfer;

import io.skerry.cli.config.FailureReason;
import io.skerry.cli.shell.Terminal;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.local.LocalStore;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// While open, turns Ctrl-C and SIGTERM into the cancellation of a transfer, and delays the exit
/// until its unfinished files are put away.
final class CancelOnSignal implements AutoCloseable {
  /// A transfer that takes longer to stop is waiting for a pipe or an unreachable server.
  private static final long TIMEOUT_SECONDS = 5;

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook;

  CancelOnSignal(Transfer transfer, LocalStore local, Terminal terminal) {
    hook = new Thread(() -> cancel(transfer, local, terminal), "transfer-shutdown");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private void cancel(Transfer transfer, LocalStore local, Terminal terminal) {
    transfer.cancel();
    try {
      local.close();
      boolean _ = closed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (IOException e) {
      terminal.error(FailureReason.describe(e));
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
