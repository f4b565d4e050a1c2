package io.skerry.metadata.command.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Tests raising the replica count. The fixture has four storage nodes and two placement groups
/// with three replicas each.
class RaiseReplicasTest {
  private final Overlay state = new Overlay(new MetadataFixture().store());

  @BeforeEach
  void startWithOneReplica() {
    state.put(demo().withReplicas(1, 1));
    state.put(new PlacementGroup(3, 1, List.of(1)));
  }

  private Namespace demo() {
    return state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
  }

  private List<Integer> groupSizes() {
    return state.scan(PlacementGroup.all(), 100).stream().map(PlacementGroup::replicas).toList();
  }

  private void raise(int replicas, int minReplicas, String... names) throws RejectedException {
    NamespaceSettings update = NamespaceSettings.of(NamespaceSetting.REPLICAS, replicas);
    if (minReplicas != 0) {
      update = update.with(NamespaceSetting.MIN_REPLICAS, minReplicas);
    }
    var _ =
        NamespaceUpdates.of(MetadataFixture.ADMIN, String.join(",", names), update).execute(state);
  }

  private static void assertRejected(String reason, Executable command) {
    String message = String.valueOf(assertThrows(RejectedException.class, command).getMessage());
    assertTrue(message.contains(reason), message);
  }

  @Test
  void allPlacementGroupsUsableByNamespaceGrow() throws RejectedException {
    state.put(new PlacementGroup(4, 1, List.of(1, 2)));
    state.put(new PlacementGroup(5, 1, List.of(1)).in(5));
    state.put(new PlacementGroup(6, 1, List.of(2)).constrainedTo(SiteReplicas.parse("a=1")));
    raise(3, 0, "demo");
    assertEquals(List.of(3, 3, 3, 3, 1, 1), groupSizes());
    assertEquals(3, demo().policy().replicas());
    assertEquals(2, demo().policy().minReplicas());
  }

  @Test
  void namespacesThatShareGroupsMustBeRaisedTogether() throws RejectedException {
    state.put(MetadataFixture.clusterMapImport(1).namespaces().getLast().withReplicas(1, 1));
    assertRejected("demo,elsewhere", () -> raise(2, 0, "demo"));
    raise(2, 0, "demo", "elsewhere");
    assertEquals(List.of(3, 3, 2), groupSizes());
  }

  @Test
  void invalidChangesAreRejected() throws RejectedException {
    assertRejected("the cluster has 4", () -> raise(5, 0, "demo"));
    assertRejected("3 of 2", () -> raise(2, 3, "demo"));
    assertRejected("1 to 9", () -> raise(0, 0, "demo"));
    assertThrows(
        RejectedException.class,
        () ->
            NamespaceUpdates.of(
                    MetadataFixture.ALICE,
                    "demo",
                    NamespaceSettings.of(NamespaceSetting.REPLICAS, 2))
                .execute(state));
    raise(2, 0, "demo");
    assertRejected("cannot be lowered", () -> raise(1, 0, "demo"));
    state.put(demo().withSites(SiteReplicas.parse("a=2"), 2));
    assertRejected("site constraint", () -> raise(3, 0, "demo"));
  }

  @Test
  void groupsPlannedForTheOldCountAreNotAdded() throws RejectedException {
    raise(3, 0, "demo");
    var _ = new AddPlacementGroups(List.of(List.of(2))).execute(state);
    assertEquals(List.of(3, 3, 3), groupSizes());
  }
}
