package io.skerry.console.traffic;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription.Node;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Fills a [TrafficHistory] in the background, starting when it is first read. Thread-safe.
public final class TrafficSampler implements AutoCloseable {
  /// Twice the heartbeat interval, so that every sample contains new reports.
  private static final long INTERVAL_SECONDS = 2;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofVirtual().name("console-traffic").factory());
  private final TrafficHistory history = new TrafficHistory();
  private final ClusterAdmin cluster;
  private volatile boolean wanted;
  private boolean started;

  public TrafficSampler(ClusterAdmin cluster) {
    this.cluster = cluster;
  }

  /// Returns the history without contacting the cluster.
  public synchronized TrafficHistory.Snapshot snapshot() {
    wanted = true;
    if (!started) {
      started = true;
      var _ = timer.scheduleWithFixedDelay(this::sample, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }
    return history.snapshot(Instant.now());
  }

  private void sample() {
    try {
      if (wanted) {
        record(cluster.describe().nodes());
      }
    } catch (SkerryException e) {
      record(List.of());
      // The pages report failures. Repeating a refused call unattended would fill the audit log.
      wanted = e.errorCode() == ErrorCode.UNAVAILABLE || e.errorCode().retryable();
    }
  }

  private synchronized void record(List<Node> nodes) {
    history.record(Instant.now(), nodes);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
