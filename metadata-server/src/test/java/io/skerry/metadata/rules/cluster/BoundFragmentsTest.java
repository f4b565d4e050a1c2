package io.skerry.metadata.rules.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.erasure.AddStripes;
import io.skerry.metadata.command.erasure.ReconcileStripes;
import io.skerry.metadata.command.erasure.RemoveStripes;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.SiteErasureCoding;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// What commands do with the fragments of namespaces that are bound to sites (ADR 0019), and with
/// stripes that are not wanted (ADR 0019). Nodes 2, 4 and 6 stand at site a, nodes 1, 3 and 5 at b,
/// node 7 at c.
class BoundFragmentsTest {
  private static final ErasureScheme CODING = new ErasureScheme(2, 1);
  private static final SiteReplicas HERE = SiteReplicas.parse("a=2");
  private static final List<Integer> AT_A = List.of(2, 4, 6);

  private final Overlay state = new Overlay(new Scene().store());

  @BeforeEach
  void bind() throws RejectedException {
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    for (int id = 5; id <= 7; id++) {
      Node.Location place = new Node.Location(List.of("b", "a", "c").get(id - 5), "r1");
      state.put(new Node(id, "s" + id, Role.STORAGE, place, "host:" + id, true, space));
    }
    state.put(new Counter(Counter.Kind.PLACEMENT_GROUP, 0, 2));
    state.put(state.get(Namespace.key(Scene.NAMESPACE)).orElseThrow().withSites(HERE, 1));
    run(new AddStripes(List.of(AT_A), SiteErasureCoding.of(CODING, HERE)));
    run(new AddStripes(List.of(List.of(1, 2, 7)), Optional.empty()));
  }

  private void run(Command command) throws RejectedException {
    var _ = command.execute(state);
  }

  private void code(Optional<ErasureScheme> coding) throws RejectedException {
    run(
        NamespaceUpdates.coding(
            Scene.ADMIN, "demo", coding.map(it -> new Namespace.ErasureRule(it, 60))));
  }

  private void move(String name, String sites) throws RejectedException {
    run(
        NamespaceUpdates.of(
            Scene.ADMIN,
            name,
            NamespaceUpdate.builder().sites(SiteReplicas.parse(sites)).minReplicas(1)));
  }

  private List<Integer> chosen(SiteReplicas sites, long seed) {
    return Stripes.choose(state.clusterMap(), Stripes.Kind.of(CODING, sites), seed, AT_A).stream()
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

  private static void assertRefused(String words, Executable command) {
    String message = String.valueOf(assertThrows(RejectedException.class, command).getMessage());
    assertTrue(message.contains(words), message);
  }

  @Test
  void nobodyGetsAStripeOfOtherSites() {
    for (int seed = 0; seed < 20; seed++) {
      assertEquals(AT_A, chosen(HERE, seed));
      assertEquals(List.of(1, 2, 7), chosen(SiteReplicas.ANYWHERE, seed));
      assertEquals(List.of(), chosen(SiteReplicas.parse("b=2"), seed));
    }
  }

  @Test
  void fragmentsGoWithTheirNamespaceAndCloseItsSitesUntilTheyAreThere() throws RejectedException {
    move("demo", "b=2");

    assertEquals(List.of("b=1", "anywhere"), sitesOfShards());
    assertRefused(
        "moving", () -> SiteRules.requireMigrationComplete(state, SiteReplicas.parse("b=2")));
    run(new AddStripes(List.of(AT_A), SiteErasureCoding.of(CODING, HERE))); // planned before
    assertEquals(List.of("b=1", "anywhere"), sitesOfShards());
  }

  @Test
  void fragmentsDoNotGoWithANamespaceThatHasOneCopyAtTheirSite() throws RejectedException {
    state.put(Scene.adoption(1).namespaces().getLast().withSites(SiteReplicas.parse("a=1"), 1));

    move("elsewhere", "b=1");

    assertEquals(List.of("a=1", "anywhere"), sitesOfShards());
  }

  @Test
  void sitesAndDrainsThatLeaveAFragmentWithoutANodeAreRefused() {
    assertRefused(
        "bound to a=3; add a node at a",
        () -> run(new SetNodeAdminState(6, Node.AdminState.DRAINING)));
    assertRefused("needs 3, one for each fragment", () -> move("demo", "c=1"));
  }

  @Test
  void aCodingThatWouldBeLostWithOneOfSeveralSitesIsRefused() throws RejectedException {
    code(Optional.of(CODING));
    assertRefused("lost with one site", () -> move("demo", "a=1,b=1"));

    code(Optional.empty());
    move("demo", "a=1,b=1");
    assertRefused("rs-4-2 would lie at a=3,b=3", () -> code(Optional.of(new ErasureScheme(4, 2))));
    code(Optional.of(new ErasureScheme(3, 3)));
  }

  @Test
  void onlyAStripeThatWasClosedAllTheTimeIsDissolved() throws RejectedException {
    run(new RemoveStripes(stripes()));
    assertEquals(2, stripes().size(), "open");
    run(new ReconcileStripes());
    assertEquals(List.of(), chosen(HERE, 0));
    List<List<PlacementGroup>> counted = stripes();

    code(Optional.of(CODING));
    run(new ReconcileStripes());
    assertEquals(AT_A, chosen(HERE, 0));
    code(Optional.empty());
    run(new ReconcileStripes());
    run(new RemoveStripes(counted));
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
