package io.skerry.syncdaemon.folder;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/// Detects an unreachable cluster long before a request times out. Runs until it is interrupted.
final class ConnectionMonitor implements Runnable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final long TIMEOUT_SECONDS = 4;

  private final FileSystem files;
  private final String path;
  private final BooleanSupplier needed;
  private final Runnable onChange;
  private final CountDownLatch probed = new CountDownLatch(1);
  private volatile boolean offline;

  /// @param needed whether the connection is in use; an unused one is not probed
  ConnectionMonitor(FileSystem files, String path, BooleanSupplier needed, Runnable onChange) {
    this.files = files;
    this.path = path;
    this.needed = needed;
    this.onChange = onChange;
  }

  boolean isOffline() {
    return offline;
  }

  /// Waits until [#isOffline] reflects a probe.
  void awaitFirstProbe() {
    try {
      boolean _ = probed.await(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void run() {
    try {
      while (true) {
        probe();
        do {
          Thread.sleep(INTERVAL);
        } while (!offline && !needed.getAsBoolean());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void probe() throws InterruptedException {
    FutureTask<FileStatus> request = new FutureTask<>(() -> files.stat(path));
    Thread.startVirtualThread(request);
    try {
      try {
        request.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        setOffline(true);
        request.get(); // bounded by the client's timeout
      }
      setOffline(false);
    } catch (ExecutionException e) {
      // Any other error is a response, which a pass reports.
      setOffline(
          e.getCause() instanceof SkerryException cause
              && cause.errorCode() == ErrorCode.UNAVAILABLE);
    } finally {
      request.cancel(true);
    }
  }

  private void setOffline(boolean value) {
    if (offline != value) {
      offline = value;
      onChange.run();
    }
    probed.countDown();
  }
}
