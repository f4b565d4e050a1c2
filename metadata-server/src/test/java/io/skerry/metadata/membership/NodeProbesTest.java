package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeProbesTest {
  private long seconds;
  private final NodeProbes probes = new NodeProbes(() -> TimeUnit.SECONDS.toNanos(seconds));
  private final List<Node> nodes = Arrays.asList(node(0, true), node(1, true), node(2, true));
  private int probeCount;

  private static Node node(int id, boolean up) {
    return new Node(
        id,
        "s" + id,
        Role.STORAGE,
        new Node.Location("a", "r"),
        "h:" + id,
        up,
        new Node.Space(0, 0));
  }

  /// Simulates heartbeats from all nodes for `duration` seconds and returns the distinct problems
  /// reported.
  private List<String> problemsDuring(int duration, BiPredicate<Integer, Integer> reaches) {
    Set<String> problems = new TreeSet<>();
    for (int i = 0; i < duration; i++) {
      seconds++;
      for (Node from : nodes) {
        probes
            .next(from.name(), nodes)
            .ifPresent(to -> {
              probeCount++;
              probes.recordResult(from.name(), to.id(), reaches.test(from.id(), to.id()));
            });
        probes.problem(from).ifPresent(it -> problems.add(it.code().tag(it.description())));
      }
    }
    return List.copyOf(problems);
  }

  @Test
  void reachableNodeIsProbedRarely() {
    assertEquals(List.of(), problemsDuring(600, (from, to) -> true));
    assertEquals(6, probeCount);
  }

  @Test
  void unreachableNodeIsReportedUntilProbeSucceeds() {
    assertEquals(
        List.of(
            "sends heartbeats, but s0, s2 cannot connect to it at h:1 [storage-node-unreachable]"),
        problemsDuring(30, (from, to) -> to != 1));
    problemsDuring(10, (from, to) -> true);
    assertEquals(List.of(), problemsDuring(1, (from, to) -> true));
  }

  @Test
  void failedProbesAreClearedWhenNodeGoesDown() {
    problemsDuring(30, (from, to) -> to != 1);
    nodes.set(1, node(1, false));
    assertEquals(List.of(), problemsDuring(60, (from, to) -> to != 1));
  }

  @Test
  void singleFaultyProberCausesNoReport() {
    assertEquals(List.of(), problemsDuring(900, (from, to) -> from != 0));
    IntStream.range(0, 9).forEach(i -> probes.recordResult("s2", 1, false));
    assertEquals(List.of(), problemsDuring(1, (from, to) -> true));
  }
}
