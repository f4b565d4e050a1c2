package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that shards honor their site constraint and move when it changes (ADR 0019).
class SiteConstrainedStripesTest {
  private static final ErasureScheme SCHEME = new ErasureScheme(6, 3);
  private static final List<String> SITES = List.of("a", "b", "c", "d", "e");
  private static final long CAPACITY = 1L << 40;

  /// Three nodes per site, which leaves no spare node when a stripe spans three sites.
  private static final int MIN_NODES = 15;

  private final List<PlacementGroup> groups = new ArrayList<>();

  private static String site(int node) {
    return SITES.get(node % SITES.size());
  }

  private static SiteReplicas sitesOf(List<Integer> nodes) {
    return new SiteReplicas(nodes.stream().map(SiteConstrainedStripesTest::site).toList());
  }

  private static SiteErasureCoding constraintOf(String sites) {
    return new SiteErasureCoding(SCHEME, SiteReplicas.parse(sites));
  }

  private static List<Node> nodes(int count, Set<Integer> lost, int emptyFrom) {
    List<Node> nodes = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      Node.Space space = new Node.Space(CAPACITY, id >= emptyFrom ? CAPACITY : CAPACITY / 3);
      Node.Location location = new Node.Location(site(id), "r1");
      nodes.add(new Node(id, "s" + id, Role.STORAGE, location, "", !lost.contains(id), space));
    }
    return nodes;
  }

  private void createStripes(SiteErasureCoding constraint) {
    groups.clear();
    for (List<Integer> members : missing(constraint)) {
      int stripe = groups.size() + 1;
      for (int node : members) {
        groups.add(
            new PlacementGroup(groups.size() + 1, 1, List.of(node))
                .in(stripe)
                .constrainedTo(site(node), constraint));
      }
    }
    assertFalse(groups.isEmpty());
  }

  private List<List<Integer>> missing(SiteErasureCoding constraint) {
    Stripes.Kind kind = new Stripes.Kind(SCHEME.shards(), Optional.of(constraint));
    return PlacementGroupPlanner.plan(
        nodes(MIN_NODES, Set.of(), 0),
        Stripes.asGroups(groups, kind),
        kind.shards(),
        kind.shardsPerSite(),
        4);
  }

  private void put(PlacementGroup group) {
    groups.set(group.id() - 1, group);
  }

  private void changeConstraint(SiteErasureCoding next) {
    Stripes.of(groups)
        .forEach(stripe ->
            Stripes.reassignSites(stripe, next, SiteConstrainedStripesTest::site)
                .forEach(this::put));
  }

  private void repair(List<Node> nodes, Set<Integer> lost, Random random) {
    RepairPlanner.Inputs inputs =
        new RepairPlanner.Inputs(
            lost::contains,
            (group, member) -> random.nextInt(3) == 0,
            group -> random.nextBoolean());
    for (PlacementGroup next : RepairPlanner.plan(nodes, groups, inputs)) {
      List<Integer> before = groups.get(next.id() - 1).nodes();
      assertTrue(
          next.nodes().stream()
              .allMatch(it -> before.contains(it) || next.sites().allows(site(it))),
          next::toString);
      assertTrue(!lost.isEmpty() || !next.fullNodes().isEmpty(), next::toString);
      put(next);
    }
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      List<Integer> holders = stripe.stream().flatMap(it -> it.holders().stream()).toList();
      assertEquals(holders.size(), Set.copyOf(holders).size(), stripe::toString);
    }
  }

  private void assertSatisfies(SiteErasureCoding constraint, String when) {
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      List<Integer> holders = stripe.stream().flatMap(it -> it.holders().stream()).toList();
      assertEquals(constraint.shardsPerSite(), sitesOf(holders), () -> when + ": " + stripe);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "rs-4-2 a=3 a=6 false",
        "rs-4-2 a=2,b=1 a=3,b=3 true",
        "rs-3-3 a=2,b=1 a=3,b=3 false",
        "rs-4-2 a=1,b=1,c=1 a=2,b=2,c=2 false",
        "rs-5-2 a=1,b=1,c=2 a=2,b=2,c=3 true",
        "rs-2-1 a=1,b=1,c=1,d=2 a=1,b=1,d=1 false"
      })
  void shardsAreAssignedToSitesRoundRobin(
      String scheme, String sites, String shares, boolean weaker) {
    SiteErasureCoding constraint =
        new SiteErasureCoding(ErasureScheme.parse(scheme).orElseThrow(), SiteReplicas.parse(sites));

    assertEquals(SiteReplicas.parse(shares), constraint.shardsPerSite());
    assertEquals(weaker, constraint.isWeakerThanReplicas());
  }

  @Test
  void stripesAreCreatedOncePerConstraint() {
    SiteErasureCoding constraint = constraintOf("a=1,b=1,d=1");
    createStripes(constraint);

    assertSatisfies(constraint, "formed");
    assertEquals(List.of(), missing(constraint));
    assertFalse(
        missing(constraintOf("a=2,b=1,d=1")).isEmpty(),
        "a different constraint needs separate stripes");
  }

  @Test
  void lostShardWaitsForNodeAtItsSite() {
    SiteErasureCoding constraint = constraintOf("a=1,b=1,c=1");
    createStripes(constraint);
    Random random = new Random(1);
    Set<Integer> lost = Set.of(1);
    List<PlacementGroup> before = List.copyOf(groups);
    repair(nodes(MIN_NODES, lost, 0), lost, random);
    assertEquals(before, groups);

    for (int step = 0; step < 100; step++) {
      repair(nodes(2 * MIN_NODES, lost, 0), lost, random);
    }
    assertSatisfies(constraint, "repaired");
    assertTrue(groups.stream().noneMatch(group -> group.holders().contains(1)));
  }

  @Test
  void rebalancingStaysWithinEachSite() {
    createStripes(constraintOf("a=1,b=1,c=1"));
    List<PlacementGroup> moves =
        RebalancePlanner.plan(
            nodes(MIN_NODES + 4, Set.of(), MIN_NODES + 1),
            groups,
            new RebalancePlanner.Rule(10, 8, 4),
            new RebalancePlanner.Inputs(id -> false, pg -> CAPACITY / 16, group -> List.of()));

    assertFalse(moves.isEmpty());
    moves.forEach(group -> assertEquals(group.sites(), sitesOf(group.writers())));
  }

  @Test
  void onlyShardsOfRemovedSiteMove() {
    createStripes(constraintOf("a=1,b=1,c=1"));

    changeConstraint(constraintOf("b=1,c=1,d=1"));

    for (PlacementGroup group : groups) {
      String now = site(group.fullNodes().getFirst());
      assertEquals(List.of(now.equals("a") ? "d" : now), group.sites().names());
    }
  }

  @Test
  void convergesWithoutSpareNodesWhenConstraintChangesDuringMoves() {
    List<Node> nodes = nodes(MIN_NODES, Set.of(), 0);
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      SiteErasureCoding constraint = randomConstraint(random);
      createStripes(constraint);
      for (int change = 0; change < 5; change++) {
        constraint = randomConstraint(random);
        changeConstraint(constraint);
        IntStream.range(0, random.nextInt(5)).forEach(any -> repair(nodes, Set.of(), random));
      }
      for (int step = 0; !RepairPlanner.isStable(nodes, groups, id -> false); step++) {
        assertTrue(step < 300, "seed " + seed + " did not converge");
        repair(nodes, Set.of(), random);
      }
      assertSatisfies(constraint, "seed " + seed);
    }
  }

  private static SiteErasureCoding randomConstraint(Random random) {
    List<String> shuffled = new ArrayList<>(SITES);
    Collections.shuffle(shuffled, random);
    return new SiteErasureCoding(
        SCHEME, new SiteReplicas(shuffled.subList(0, 3 + random.nextInt(2))));
  }
}
