package io.skerry.syncdaemon.folder;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.Optional;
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
  private static final String UNREACHABLE = "the cluster does not respond";

  private final FileSystem files;
  private final String path;
  private final BooleanSupplier needed;
  private final Runnable onChange;
  private final CountDownLatch probed = new CountDownLatch(1);
  private volatile Optional<String> outage = Optional.empty();

  /// @param needed whether the connection is in use; an unused one is not probed
  ConnectionMonitor(FileSystem files, String path, BooleanSupplier needed, Runnable onChange) {
    this.files = files;
    this.path = path;
    this.needed = needed;
    this.onChange = onChange;
  }

  /// Returns why the cluster is considered unreachable, if it is.
  Optional<String> outage() {
    return outage;
  }

  /// Waits until [#outage] reflects a probe.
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
        } while (outage.isEmpty() && !needed.getAsBoolean());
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
        setOutage(outage.or(() -> Optional.of(UNREACHABLE)));
        request.get(); // bounded by the client's timeout
      }
      setOutage(Optional.empty());
    } catch (ExecutionException e) {
      // Any other error is a response, which a pass reports.
      setOutage(
          e.getCause() instanceof SkerryException cause
                  && cause.errorCode() == ErrorCode.UNAVAILABLE
              ? Optional.of(cause.reason())
              : Optional.empty());
    } finally {
      request.cancel(true);
    }
  }

  private void setOutage(Optional<String> value) {
    if (!outage.equals(value)) {
      outage = value;
      onChange.run();
    }
    probed.countDown();
  }
}
