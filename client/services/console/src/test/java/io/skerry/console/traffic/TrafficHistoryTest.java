package io.skerry.console.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.admin.ClusterDescription.Node;
import io.skerry.client.admin.NodeTelemetry;
import io.skerry.client.admin.NodeTelemetry.Calls;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
  private final TrafficHistory history = new TrafficHistory();
  private Instant now = Instant.EPOCH;

  /// Returns a node whose reads each transferred 10 bytes in half a second.
  private static Node node(String name, long instance, long uptimeSeconds, long reads) {
    Calls none = new Calls(0, 0);
    var report =
        new NodeTelemetry(
            instance,
            Duration.ofSeconds(uptimeSeconds),
            10 * reads,
            0,
            new Calls(reads, reads / 2.0),
            none,
            none,
            List.of());
    return new Node(
        1,
        name,
        Role.STORAGE,
        "a",
        "r1",
        "",
        NodeState.UP,
        0,
        0,
        Duration.ZERO,
        AdminState.SERVING,
        Optional.of(report));
  }

  private Optional<Double> sample(Node... nodes) {
    now = now.plusSeconds(2);
    history.record(now, List.of(nodes));
    return latest().storage().map(Rates::readBytes);
  }

  private TrafficHistory.Point latest() {
    return history.snapshot(now).points().getLast();
  }

  @Test
  void sumsRatesByEachServersOwnClock() {
    assertEquals(Optional.empty(), sample(node("s1", 1, 10, 100), node("s2", 2, 50, 0)));
    assertEquals(Optional.of(70.0), sample(node("s1", 1, 11, 105), node("s2", 2, 54, 8)));
    assertEquals(new Rates.Load(7, 3.5), latest().storage().orElseThrow().reads());
    assertEquals(Optional.empty(), latest().metadata());
  }

  @Test
  void restartAndSilenceAreGapsButIdlenessIsZero() {
    sample(node("s1", 1, 1, 100));
    assertEquals(Optional.empty(), sample(node("s1", 2, 3, 4)), "restarted");
    assertEquals(Optional.empty(), sample(node("s1", 2, 3, 4)), "no new heartbeat");
    assertEquals(Optional.of(0.0), sample(node("s1", 2, 7, 4)));
    assertEquals(Optional.empty(), sample(node("s1", 2, 90, 400)), "silent for too long");
  }

  @Test
  void arrivingNodeDoesNotAddItsLifetimeTotal() {
    sample(node("s1", 1, 0, 0));
    assertEquals(Optional.of(10.0), sample(node("s1", 1, 2, 2), node("s2", 2, 5, 9_999)));
  }

  @Test
  void stalledSamplingEndsTheSeries() {
    sample(node("s1", 1, 0, 0));
    sample(node("s1", 1, 2, 2));
    now = now.plusSeconds(11);
    assertEquals(Optional.empty(), latest().storage());
    assertEquals(Map.of(), history.snapshot(now).nodes());
  }

  @Test
  void keepsFifteenMinutes() {
    for (int i = 0; i < 1_000; i++) {
      sample();
    }
    assertEquals(
        now.minus(Duration.ofMinutes(15)), history.snapshot(now).points().getFirst().time());
  }
}
