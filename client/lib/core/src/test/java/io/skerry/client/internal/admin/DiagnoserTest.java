package io.skerry.client.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ContentLocation;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.Diagnosis;
import io.skerry.client.admin.HealthReport;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiagnoserTest {
  private static final List<ClusterDescription.Node> NODES =
      List.of(
          node("s1", NodeState.DOWN),
          node("s2", NodeState.DOWN),
          node("s3", NodeState.UP),
          node("s4", NodeState.UP));
  private static final ClusterDescription CLUSTER =
      new ClusterDescription(
          "c",
          1,
          List.of(),
          NODES,
          List.of(
              new ClusterDescription.PlacementGroup(
                  1, 1, List.of(1, 3), List.of(PlacementState.FULL, PlacementState.FULL), 2, 0),
              new ClusterDescription.PlacementGroup(
                  9,
                  1,
                  List.of(3, 4),
                  List.of(PlacementState.MOVING, PlacementState.BACKFILLING),
                  1,
                  0)),
          1);

  private static ClusterDescription.Node node(String name, NodeState state) {
    return new ClusterDescription.Node(
        Integer.parseInt(name.substring(1)),
        name,
        Role.STORAGE,
        "a",
        "r1",
        "",
        state,
        0,
        0,
        Duration.ZERO,
        AdminState.SERVING,
        Optional.empty());
  }

  private static ContentLocation location(long length, String... nodes) {
    List<ContentLocation.StorageNode> replicas =
        Stream.of(nodes).map(name -> new ContentLocation.StorageNode(name, "", "a")).toList();
    return new ContentLocation(0, length, replicas, /* hole= */ false);
  }

  private static HealthProblem problem(String node, int... groups) {
    return new HealthProblem(
        ProblemCode.REPLICAS_INCONSISTENT,
        Subject.storageNode(node),
        IntStream.of(groups).mapToObj(Subject::placementGroup).toList(),
        "pg/1, ...",
        "",
        "");
  }

  private static HealthReport health(HealthProblem... problems) {
    return new HealthReport(
        HealthStatus.DEGRADED,
        List.of(problems),
        0,
        0,
        List.of(),
        List.of(),
        List.of(),
        new DataProtection(Optional.empty(), false, 0, "", ""));
  }

  private static Diagnosis group(int id, HealthProblem... problems) {
    return Diagnoser.placementGroup(Subject.placementGroup(id), CLUSTER, health(problems))
        .orElseThrow();
  }

  @Test
  void placementGroupHasTheProblemsThatAffectItWhateverTheirText() {
    assertEquals(
        List.of(problem("s3", 1, 9)),
        group(9, problem("s3", 1, 9), problem("s4", 1, 90)).problems());
    assertFalse(group(9, problem("s3", 9)).healthy());
    assertTrue(group(9, problem("s3", 1)).healthy());
  }

  @Test
  void placementGroupHasTheProblemsOfMembersThatAreDown() {
    assertEquals(
        List.of(problem("s1")), group(1, problem("s1"), problem("s2"), problem("s3")).problems());
  }

  @Test
  void serverIsUnhealthyWhileDownEvenWithoutAProblem() {
    assertFalse(
        Diagnoser.server(Subject.storageNode("s1"), CLUSTER, health()).orElseThrow().healthy());
    assertEquals(
        Optional.empty(), Diagnoser.server(Subject.metadataServer("s1"), CLUSTER, health()));
  }

  @Test
  void countsPlacementGroupsThatMoveToANode() {
    Diagnosis diagnosis =
        Diagnoser.server(Subject.storageNode("s4"), CLUSTER, health()).orElseThrow();
    assertEquals(
        new Diagnosis.Placement(Map.of(PlacementState.BACKFILLING, 1), 1),
        ((Diagnosis.Server) diagnosis.details().orElseThrow()).placement());
  }

  @Test
  void countsBytesWhoseReplicasAreAllDown() {
    assertEquals(
        new Diagnosis.Replicas(List.of("s1", "s2"), 100, Optional.empty()),
        Diagnoser.replicas(
            List.of(location(1), location(10, "s1", "s3"), location(100, "s1", "s2")), NODES));
  }
}
