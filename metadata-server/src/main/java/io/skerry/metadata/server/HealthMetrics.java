package io.skerry.metadata.server;

import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/// Derives the cluster health gauges from one briefly cached health report.
final class HealthMetrics {
  private static final long CACHE_TTL_NANOS = Duration.ofSeconds(5).toNanos();

  private final GroupReplica root;
  private final HealthCheck health;
  private Optional<HealthCheck.Report> last = Optional.empty();
  private long refreshedAtNanos;

  HealthMetrics(GroupReplica root, HealthCheck health) {
    this.root = root;
    this.health = health;
  }

  /// Returns a value from the report, or NaN if this server is not the leader of the root group.
  double value(ToDoubleFunction<HealthCheck.Report> extractor) {
    return report().map(extractor::applyAsDouble).orElse(Double.NaN);
  }

  /// Returns the report if this server is the leader of the root group.
  synchronized Optional<HealthCheck.Report> report() {
    if (!root.isLeader()) {
      last = Optional.empty();
    } else if (last.isEmpty() || System.nanoTime() - refreshedAtNanos > CACHE_TTL_NANOS) {
      last = Optional.of(health.report());
      refreshedAtNanos = System.nanoTime();
    }
    return last;
  }
}
