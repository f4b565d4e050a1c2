package io.skerry.metadata.command.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Tests changes of `replicas` and `sites` in the root group. The fixture has two storage nodes at
/// each of the sites a and b, and two placement groups with three replicas.
class ReplicationChangeTest {
  private static final String DEFAULT = "3 anywhere";

  private final Overlay state = new Overlay(new MetadataFixture(4_096).store());

  private Namespace demo() {
    return state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
  }

  private Namespace addOther(int replicas) {
    Namespace other =
        MetadataFixture.clusterMapImport(1).namespaces().getLast().withReplicas(replicas, 1);
    state.put(other);
    return other;
  }

  private void startWithOneReplica() {
    state.put(demo().withReplicas(1, 1));
    state.put(new PlacementGroup(3, 1, List.of(1)));
  }

  private List<String> groups() {
    return state.scanAll(PlacementGroup.all()).stream()
        .map(it ->
            it.replicas()
                + " "
                + (it.sites().isUnconstrained() ? "anywhere" : it.sites())
                + (it.closed() ? " closed" : ""))
        .toList();
  }

  private void set(String names, String... assignments) throws RejectedException {
    Map<String, String> texts = new TreeMap<>();
    Stream.of(assignments).map(it -> it.split("=", 2)).forEach(it -> texts.put(it[0], it[1]));
    var _ =
        NamespaceUpdates.of(MetadataFixture.ADMIN, names, NamespaceSettings.parse(texts))
            .execute(state);
  }

  private static void assertRejected(String reason, Executable command) {
    String message = String.valueOf(assertThrows(RejectedException.class, command).getMessage());
    assertTrue(message.contains(reason), message);
  }

  @Test
  void exclusivePlacementGroupsGrowInPlace() throws RejectedException {
    startWithOneReplica();
    state.put(new PlacementGroup(4, 1, List.of(1)).in(4));

    set("demo", "replicas=3");

    assertEquals(List.of(DEFAULT, DEFAULT, DEFAULT, "1 anywhere"), groups());
    assertEquals(2, demo().policy().minReplicas());
    assertEquals(1, demo().formerPolicies().fewestReplicas());
  }

  @Test
  void exclusivePlacementGroupsShrinkInPlace() throws RejectedException {
    set("demo", "replicas=1");

    assertEquals(List.of("1 anywhere", "1 anywhere"), groups());
    assertEquals(1, demo().policy().minReplicas());
  }

  @Test
  void constraintIsAddedAndRemovedWithInlineFiles() throws RejectedException {
    set("demo", "sites=a=2");
    assertEquals(List.of("2 a=2", "2 a=2"), groups());
    assertEquals(0, demo().policy().inlineBytes());

    set("demo", "sites=none");
    assertEquals(List.of("2 anywhere", "2 anywhere"), groups());
    assertEquals(16 << 10, demo().policy().inlineBytes());
  }

  @Test
  void sharedPlacementGroupsAndTheirOtherNamespacesDoNotChange() throws RejectedException {
    Namespace other = addOther(3);

    for (String change : List.of("replicas=2", "replicas=3", "sites=a=2", "sites=none")) {
      set("demo", change);
      assertEquals(List.of(DEFAULT, DEFAULT), groups());
    }
    assertEquals(Optional.of(other), state.get(other.key()));
  }

  @Test
  void placementGroupsThatMayHoldAnotherNamespacesChunksDoNotChange() throws RejectedException {
    addOther(2); // it may have written to the larger groups
    set("demo", "sites=a=1");
    assertEquals(List.of(DEFAULT, DEFAULT), groups());

    state.put(demo().withSites(SiteReplicas.ANYWHERE, 2).withReplicas(3, 2));
    state.put(addOther(4).withPendingChange(1));
    set("demo", "replicas=1");
    assertEquals(List.of(DEFAULT, DEFAULT), groups());
  }

  @Test
  void namespacesThatChangeTogetherKeepTheirPlacementGroups() throws RejectedException {
    addOther(3);

    set("demo,elsewhere", "replicas=2");

    assertEquals(List.of("2 anywhere", "2 anywhere"), groups());
  }

  @Test
  void abandonedPlacementGroupsAreClosedAndReopenedByAReversal() throws RejectedException {
    startWithOneReplica();
    addOther(3);

    set("demo", "replicas=3");
    assertEquals(List.of(DEFAULT, DEFAULT, "1 anywhere closed"), groups());

    set("demo", "replicas=1");
    assertEquals(List.of(DEFAULT, DEFAULT, "1 anywhere"), groups());
  }

  @Test
  void stripesOfAFormerSchemeAreRequiredOnlyDuringARelocation() throws RejectedException {
    set("demo", "erasure-coding=rs-2-1");
    set("demo", "erasure-coding=none");
    assertEquals(List.of(), Stripes.requiredKinds(List.of(demo())));

    set("demo", "sites=a=2");

    assertEquals(
        List.of(Stripes.Kind.of(new ErasureScheme(2, 1), SiteReplicas.parse("a=2"))),
        Stripes.requiredKinds(List.of(demo())));
  }

  @Test
  void invalidChangesAreRejected() throws RejectedException {
    assertRejected("the cluster has 4", () -> set("demo", "replicas=5"));
    assertRejected("3 of 2", () -> set("demo", "replicas=2", "min-replicas=3"));
    assertRejected("Site c has 0", () -> set("demo", "sites=c=1"));
    assertThrows(
        RejectedException.class,
        () ->
            NamespaceUpdates.of(
                    MetadataFixture.ALICE,
                    "demo",
                    NamespaceSettings.of(NamespaceSetting.REPLICAS, 2))
                .execute(state));
    set("demo", "erasure-coding=rs-2-1");
    assertRejected("one per shard", () -> set("demo", "sites=a=2"));
    set("demo", "sites=a=2", "erasure-coding=none");
    assertRejected("site constraint", () -> set("demo", "replicas=3"));
  }

  @Test
  void constraintThatExcludesTheStoreMustNameIt() throws RejectedException {
    state.put(new ExternalStore(1, "far", "file:/far", "", "", "b", false));
    state.put(demo().withTiering(Optional.of(new Namespace.Tiering(1, "far", Optional.empty()))));
    set("demo", "sites=a=1,b=1", "min-sites=1");

    assertRejected("store=none", () -> set("demo", "sites=a=2"));

    set("demo", "sites=a=2", "store=far");
    set("demo", "sites=a=1");
  }

  @Test
  void constraintThatWouldStopWritesIsRejected() {
    addOther(3);
    Node node = state.get(Node.key(2)).orElseThrow();
    state.put(node.withState(false, node.address(), node.space()));

    assertRejected("Too few storage nodes are up", () -> set("demo", "sites=a=2"));
  }

  @Test
  void groupsPlannedForTheOldCountAreNotAdded() throws RejectedException {
    startWithOneReplica();
    set("demo", "replicas=3");

    var _ = new AddPlacementGroups(List.of(List.of(2)), SiteReplicas.ANYWHERE).execute(state);

    assertEquals(List.of(DEFAULT, DEFAULT, DEFAULT), groups());
  }
}
