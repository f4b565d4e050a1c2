package io.skerry.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ContentLocation;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FileReplicasTest {
  private static ClusterDescription.Node node(String name, NodeState state) {
    return new ClusterDescription.Node(
        1,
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

  @Test
  void countsBytesWhoseReplicasAreAllDown() {
    assertEquals(
        new FileReplicas(Set.of("s1", "s2"), 100),
        FileReplicas.of(
            List.of(location(1), location(10, "s1", "s3"), location(100, "s1", "s2")),
            List.of(
                node("s1", NodeState.DOWN), node("s2", NodeState.DOWN), node("s3", NodeState.UP))));
  }

  @Test
  void warnsIfOnlySomeReplicasAreDown() {
    String warning = new FileReplicas(Set.of("s1"), 0).warning().orElseThrow();
    assertTrue(
        warning.endsWith("to check that the file is still readable, run: skerry fsck --data"),
        warning);
  }
}
