package io.skerry.metadata.server;

import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/// Derives the cluster health gauges from one briefly cached health report.
final class HealthMetrics {
  private static final long FRESH_NANOS = Duration.ofSeconds(5).toNanos();

  private final GroupReplica root;
  private final HealthCheck health;
  private Optional<HealthCheck.Report> last = Optional.empty();
  private long lookedAtNanos;

  HealthMetrics(GroupReplica root, HealthCheck health) {
    this.root = root;
    this.health = health;
  }

  /// Returns a value from the report, or NaN if this server is not the leader of the root group.
  synchronized double figure(ToDoubleFunction<HealthCheck.Report> figure) {
    if (!root.leading()) {
      last = Optional.empty();
      return Double.NaN;
    }
    if (last.isEmpty() || System.nanoTime() - lookedAtNanos > FRESH_NANOS) {
      last = Optional.of(health.report());
      lookedAtNanos = System.nanoTime();
    }
    return figure.applyAsDouble(last.get());
  }
}
