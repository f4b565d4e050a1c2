package io.skerry.console.traffic;

import io.skerry.client.admin.ClusterDescription.Node;
import io.skerry.client.admin.NodeTelemetry;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The cluster's traffic over the last 15 minutes. Unknown rates are gaps, never zeros. Not
/// thread-safe.
public final class TrafficHistory {
  private static final Duration RETENTION = Duration.ofMinutes(15);

  private final Deque<Point> points = new ArrayDeque<>();
  private final Map<String, NodeTelemetry> previous = new HashMap<>();
  private final Map<String, Rates> current = new HashMap<>();

  /// The sum over the servers of each role whose rates are known; empty if there are none.
  public record Point(Instant time, Optional<Rates> storage, Optional<Rates> metadata) {}

  /// The points, oldest first, and the current rates by server name.
  public record Snapshot(Instant now, List<Point> points, Map<String, Rates> nodes) {}

  void record(Instant now, List<Node> nodes) {
    expire(now);
    Map<String, NodeTelemetry> before = Map.copyOf(previous);
    previous.clear();
    current.clear();
    for (Node node : nodes) {
      node.telemetry().ifPresent(report -> previous.put(node.name(), report));
      Optional.ofNullable(before.get(node.name()))
          .flatMap(earlier -> node.telemetry().flatMap(report -> Rates.between(earlier, report)))
          .ifPresent(rates -> current.put(node.name(), rates));
    }
    points.add(new Point(now, sum(nodes, Role.STORAGE), sum(nodes, Role.METADATA)));
  }

  Snapshot snapshot(Instant now) {
    expire(now);
    return new Snapshot(now, List.copyOf(points), Map.copyOf(current));
  }

  private void expire(Instant now) {
    // Points are in the future if the clock was set back.
    points.removeIf(it -> it.time().isBefore(now.minus(RETENTION)) || it.time().isAfter(now));
    if (points.isEmpty() || points.getLast().time().isBefore(now.minus(Rates.MAX_INTERVAL))) {
      points.add(new Point(now.minusMillis(1), Optional.empty(), Optional.empty()));
      current.clear();
    }
  }

  private Optional<Rates> sum(List<Node> nodes, Role role) {
    return nodes.stream()
        .filter(node -> node.role().equals(role))
        .flatMap(node -> Optional.ofNullable(current.get(node.name())).stream())
        .reduce(Rates::plus);
  }
}
