package io.skerry.client.internal.transport;

import io.grpc.Deadline;
import io.skerry.client.internal.time.SharedThreads;
import io.skerry.client.internal.time.Timers;
import io.skerry.transport.security.MutualTls;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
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
  private static final long POLL_MILLIS = 2_000;

  private final ExecutorService executor;
  private final Runnable stop;
  private final ChannelPool channels;
  private final Supplier<MutualTls> source;
  private Future<?> immediatePoll = CompletableFuture.completedFuture(true);

  /// @param source supplies the current credentials; may contact the cluster
  public CertificateRenewal(
      ChannelPool channels, Supplier<MutualTls> source, Optional<SharedThreads> shared) {
    this.channels = channels;
    this.source = source;
    ScheduledThreadPoolExecutor timer =
        shared.map(SharedThreads::timer).orElseGet(() -> Timers.newScheduler("skerry-certificate"));
    this.executor = shared.map(SharedThreads::workers).orElse(timer);
    Runnable task = shared.isPresent() ? this::pollInBackground : this::poll;
    ScheduledFuture<?> periodic =
        timer.scheduleWithFixedDelay(task, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    this.stop = shared.isPresent() ? () -> periodic.cancel(false) : timer::shutdownNow;
  }

  private void pollInBackground() {
    try {
      Future<?> unused = submitPoll();
    } catch (OutOfMemoryError e) {
      Timers.report(e); // throwing would cancel the periodic task
    }
  }

  private void poll() {
    try {
      channels.setCredentials(source.get());
    } catch (RuntimeException | OutOfMemoryError e) {
      Timers.report(e); // throwing would cancel the periodic task
    }
  }

  /// Polls immediately after an authentication failure, because a suspend may have delayed the
  /// renewal.
  ///
  /// @return whether the poll finished before the deadline
  public boolean renewNow(Deadline deadline) {
    try {
      submitPoll().get(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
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

  private synchronized Future<?> submitPoll() {
    if (immediatePoll.isDone()) {
      immediatePoll = executor.submit(this::poll);
    }
    return immediatePoll;
  }

  @Override
  public synchronized void close() {
    immediatePoll.cancel(false);
    stop.run();
  }
}
