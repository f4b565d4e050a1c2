package io.skerry.client.internal.transport;

import io.grpc.Deadline;
import io.skerry.client.internal.time.Timers;
import io.skerry.transport.security.MutualTls;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Polls for a new client certificate and switches the channel pool to it.
public final class CertificateRenewal implements AutoCloseable {
  /// Certificates last at least ten seconds and are renewed at half their lifetime.
  private static final long LOOK_MILLIS = 2_000;

  private final ScheduledThreadPoolExecutor timer = Timers.daemon("skerry-certificate");
  private final ChannelPool channels;
  private final Supplier<MutualTls> present;
  private Future<?> hurried = CompletableFuture.completedFuture(true);

  /// @param source supplies the current credentials; may contact the cluster
  public CertificateRenewal(ChannelPool channels, Supplier<MutualTls> present) {
    this.channels = channels;
    this.present = present;
    ScheduledFuture<?> unused =
        timer.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    try {
      channels.use(present.get());
    } catch (RuntimeException | OutOfMemoryError e) {
      Timers.report(e); // throwing would cancel the periodic task
    }
  }

  /// Polls immediately after an authentication failure, because a suspend may have delayed the
  /// renewal.
  ///
  /// @return whether the poll finished before the deadline
  public boolean hurry(Deadline deadline) {
    try {
      soon().get(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException
        | TimeoutException
        | RejectedExecutionException
        | CancellationException e) {
      return false;
    }
  }

  private synchronized Future<?> soon() {
    if (hurried.isDone()) {
      hurried = timer.submit(this::look);
    }
    return hurried;
  }

  @Override
  public synchronized void close() {
    hurried.cancel(false);
    timer.shutdownNow();
  }
}
