package io.skerry.metadata.rules.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.erasure.AddStripes;
import io.skerry.metadata.command.erasure.ReconcileStripes;
import io.skerry.metadata.command.erasure.RemoveStripes;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Tests shard placement for namespaces with a site constraint, and the removal of unused stripes
/// (ADR 0019). Nodes 2, 4 and 6 are at site a, nodes 1, 3 and 5 at site b, and node 7 at site c.
class ShardSiteConstraintTest {
  private static final ErasureScheme SCHEME = new ErasureScheme(2, 1);
  private static final SiteReplicas SITE_A = SiteReplicas.parse("a=2");
  private static final List<Integer> NODES_AT_A = List.of(2, 4, 6);

  private final Overlay state = new Overlay(new MetadataFixture().store());

  @BeforeEach
  void setUp() throws RejectedException {
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    for (int id = 5; id <= 7; id++) {
      Node.Location location = new Node.Location(List.of("b", "a", "c").get(id - 5), "r1");
      state.put(new Node(id, "s" + id, Role.STORAGE, location, "host:" + id, true, space));
    }
    state.put(new Counter(Counter.Kind.PLACEMENT_GROUP, 0, 2));
    state.put(
        state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow().withSites(SITE_A, 1));
    run(new AddStripes(List.of(NODES_AT_A), SiteErasureCoding.of(SCHEME, SITE_A)));
    run(new AddStripes(List.of(List.of(1, 2, 7)), Optional.empty()));
  }

  private void run(Command command) throws RejectedException {
    var _ = command.execute(state);
  }

  private void setErasureCoding(Optional<ErasureScheme> scheme) throws RejectedException {
    run(
        NamespaceUpdates.erasureCoding(
            MetadataFixture.ADMIN, "demo", scheme.map(it -> new Namespace.ErasureRule(it, 60))));
  }

  private void move(String name, String sites) throws RejectedException {
    run(
        NamespaceUpdates.of(
            MetadataFixture.ADMIN,
            name,
            NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse(sites))
                .with(NamespaceSetting.MIN_REPLICAS, 1)));
  }

  private List<Integer> chosen(SiteReplicas sites, long seed) {
    return Stripes.choose(state.clusterMap(), Stripes.Kind.of(SCHEME, sites), seed, NODES_AT_A)
        .stream()
        .map(group -> group.fullNodes().getFirst())
        .toList();
  }

  private List<String> sitesOfShards() {
    return state.scan(PlacementGroup.all(), Integer.MAX_VALUE).stream()
        .filter(PlacementGroup::isStriped)
        .map(group -> group.sites().toString())
        .distinct()
        .toList();
  }

  private static void assertRejected(String expected, Executable command) {
    String message = String.valueOf(assertThrows(RejectedException.class, command).getMessage());
    assertTrue(message.contains(expected), message);
  }

  @Test
  void chosenStripeMatchesSiteConstraint() {
    for (int seed = 0; seed < 20; seed++) {
      assertEquals(NODES_AT_A, chosen(SITE_A, seed));
      assertEquals(List.of(1, 2, 7), chosen(SiteReplicas.ANYWHERE, seed));
      assertEquals(List.of(), chosen(SiteReplicas.parse("b=2"), seed));
    }
  }

  @Test
  void shardsMoveWithNamespaceAndBlockTargetSitesUntilMigrated() throws RejectedException {
    move("demo", "b=2");

    assertEquals(List.of("b=1", "anywhere"), sitesOfShards());
    assertRejected(
        "moving", () -> SiteRules.requireMigrationComplete(state, SiteReplicas.parse("b=2")));
    // Planned before the move, so it must be ignored.
    run(new AddStripes(List.of(NODES_AT_A), SiteErasureCoding.of(SCHEME, SITE_A)));
    assertEquals(List.of("b=1", "anywhere"), sitesOfShards());
  }

  @Test
  void shardsDoNotMoveWithUnrelatedSingleReplicaNamespace() throws RejectedException {
    state.put(
        MetadataFixture.clusterMapImport(1)
            .namespaces()
            .getLast()
            .withSites(SiteReplicas.parse("a=1"), 1));

    move("elsewhere", "b=1");

    assertEquals(List.of("a=1", "anywhere"), sitesOfShards());
  }

  @Test
  void siteChangeOrDrainLeavingTooFewNodesIsRejected() {
    assertRejected(
        "site constraint a=3; add a node at a",
        () -> run(new SetNodeAdminState(6, Node.AdminState.DRAINING)));
    assertRejected("needs 3, one per shard", () -> move("demo", "c=1"));
  }

  @Test
  void schemeThatCannotSurviveSiteLossIsRejected() throws RejectedException {
    setErasureCoding(Optional.of(SCHEME));
    assertRejected("would not survive the loss of a site", () -> move("demo", "a=1,b=1"));

    setErasureCoding(Optional.empty());
    move("demo", "a=1,b=1");
    assertRejected(
        "rs-4-2 would be placed at a=3,b=3",
        () -> setErasureCoding(Optional.of(new ErasureScheme(4, 2))));
    setErasureCoding(Optional.of(new ErasureScheme(3, 3)));
  }

  @Test
  void onlyContinuouslyClosedStripeIsRemoved() throws RejectedException {
    run(new RemoveStripes(stripes()));
    assertEquals(2, stripes().size(), "open stripes must not be removed");
    run(new ReconcileStripes());
    assertEquals(List.of(), chosen(SITE_A, 0));
    List<List<PlacementGroup>> snapshot = stripes();

    setErasureCoding(Optional.of(SCHEME));
    run(new ReconcileStripes());
    assertEquals(NODES_AT_A, chosen(SITE_A, 0));
    setErasureCoding(Optional.empty());
    run(new ReconcileStripes());
    run(new RemoveStripes(snapshot));
    assertEquals(List.of("a=1"), sitesOfShards());

    run(new RemoveStripes(stripes()));
    assertEquals(List.of(), sitesOfShards());
    run(new SetNodeAdminState(6, Node.AdminState.DRAINING));
    move("demo", "c=1");
  }

  private List<List<PlacementGroup>> stripes() {
    return List.copyOf(Stripes.of(state.scan(PlacementGroup.all(), Integer.MAX_VALUE)));
  }
}
