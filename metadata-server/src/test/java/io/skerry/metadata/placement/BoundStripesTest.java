package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.SiteErasureCoding;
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

/// Fragments of contents that are bound to sites stay there, and move when these change (ADR 0019).
class BoundStripesTest {
  private static final ErasureScheme CODING = new ErasureScheme(6, 3);
  private static final List<String> SITES = List.of("a", "b", "c", "d", "e");
  private static final long CAPACITY = 1L << 40;

  /// Three at each site: none is spare where three sites have the fragments.
  private static final int TIGHT = 15;

  private final List<PlacementGroup> groups = new ArrayList<>();

  private static String site(int node) {
    return SITES.get(node % SITES.size());
  }

  private static SiteReplicas sitesOf(List<Integer> nodes) {
    return new SiteReplicas(nodes.stream().map(BoundStripesTest::site).toList());
  }

  private static SiteErasureCoding at(String sites) {
    return new SiteErasureCoding(CODING, SiteReplicas.parse(sites));
  }

  private static List<Node> nodes(int count, Set<Integer> lost, int emptyFrom) {
    List<Node> nodes = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      Node.Space space = new Node.Space(CAPACITY, id >= emptyFrom ? CAPACITY : CAPACITY / 3);
      Node.Location place = new Node.Location(site(id), "r1");
      nodes.add(new Node(id, "s" + id, Role.STORAGE, place, "", !lost.contains(id), space));
    }
    return nodes;
  }

  private void form(SiteErasureCoding bound) {
    groups.clear();
    for (List<Integer> members : missing(bound)) {
      int stripe = groups.size() + 1;
      for (int node : members) {
        groups.add(
            new PlacementGroup(groups.size() + 1, 1, List.of(node))
                .in(stripe)
                .constrainedTo(site(node), bound));
      }
    }
    assertFalse(groups.isEmpty());
  }

  private List<List<Integer>> missing(SiteErasureCoding bound) {
    Stripes.Kind kind = new Stripes.Kind(CODING.shards(), Optional.of(bound));
    return PlacementGroupPlanner.plan(
        nodes(TIGHT, Set.of(), 0),
        Stripes.asGroups(groups, kind),
        kind.shards(),
        kind.shardsPerSite(),
        4);
  }

  private void put(PlacementGroup group) {
    groups.set(group.id() - 1, group);
  }

  private void bind(SiteErasureCoding next) {
    Stripes.of(groups)
        .forEach(
            stripe ->
                Stripes.reassignSites(stripe, next, BoundStripesTest::site).forEach(this::put));
  }

  private void repair(List<Node> nodes, Set<Integer> lost, Random random) {
    RepairPlanner.Inputs sight =
        new RepairPlanner.Inputs(
            lost::contains,
            (group, member) -> random.nextInt(3) == 0,
            group -> random.nextBoolean());
    for (PlacementGroup next : RepairPlanner.plan(nodes, groups, sight)) {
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

  private void assertAt(SiteErasureCoding bound, String when) {
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      List<Integer> holders = stripe.stream().flatMap(it -> it.holders().stream()).toList();
      assertEquals(bound.shardsPerSite(), sitesOf(holders), () -> when + ": " + stripe);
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
  void fragmentsAreDealtOutInTurn(String coding, String sites, String shares, boolean weaker) {
    SiteErasureCoding bound =
        new SiteErasureCoding(ErasureScheme.parse(coding).orElseThrow(), SiteReplicas.parse(sites));

    assertEquals(SiteReplicas.parse(shares), bound.shardsPerSite());
    assertEquals(weaker, bound.isWeakerThanReplicas());
  }

  @Test
  void stripesAreFormedAtTheirSitesOnce() {
    SiteErasureCoding bound = at("a=1,b=1,d=1");
    form(bound);

    assertAt(bound, "formed");
    assertEquals(List.of(), missing(bound));
    assertFalse(missing(at("a=2,b=1,d=1")).isEmpty(), "other namespaces get their own");
  }

  @Test
  void aLostFragmentWaitsForANodeOfItsSite() {
    SiteErasureCoding bound = at("a=1,b=1,c=1");
    form(bound);
    Random random = new Random(1);
    Set<Integer> lost = Set.of(1);
    List<PlacementGroup> before = List.copyOf(groups);
    repair(nodes(TIGHT, lost, 0), lost, random);
    assertEquals(before, groups);

    for (int step = 0; step < 100; step++) {
      repair(nodes(2 * TIGHT, lost, 0), lost, random);
    }
    assertAt(bound, "repaired");
    assertTrue(groups.stream().noneMatch(group -> group.holders().contains(1)));
  }

  @Test
  void fragmentsMoveToEmptierNodesOfTheirOwnSiteOnly() {
    form(at("a=1,b=1,c=1"));
    List<PlacementGroup> moves =
        RebalancePlanner.plan(
            nodes(TIGHT + 4, Set.of(), TIGHT + 1),
            groups,
            new RebalancePlanner.Rule(10, 8, 4),
            new RebalancePlanner.Inputs(id -> false, pg -> CAPACITY / 16, group -> List.of()));

    assertFalse(moves.isEmpty());
    moves.forEach(group -> assertEquals(group.sites(), sitesOf(group.writers())));
  }

  @Test
  void onlyTheFragmentsOfASiteThatIsLeftMove() {
    form(at("a=1,b=1,c=1"));

    bind(at("b=1,c=1,d=1"));

    for (PlacementGroup group : groups) {
      String now = site(group.fullNodes().getFirst());
      assertEquals(List.of(now.equals("a") ? "d" : now), group.sites().names());
    }
  }

  @Test
  void fragmentsArriveThoughSitesChangeWhileTheyMoveAndNoNodeIsSpare() {
    List<Node> nodes = nodes(TIGHT, Set.of(), 0);
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      SiteErasureCoding bound = anySites(random);
      form(bound);
      for (int change = 0; change < 5; change++) {
        bound = anySites(random);
        bind(bound);
        IntStream.range(0, random.nextInt(5)).forEach(any -> repair(nodes, Set.of(), random));
      }
      for (int step = 0; !RepairPlanner.isStable(nodes, groups, id -> false); step++) {
        assertTrue(step < 300, "seed " + seed + " does not end");
        repair(nodes, Set.of(), random);
      }
      assertAt(bound, "seed " + seed);
    }
  }

  private static SiteErasureCoding anySites(Random random) {
    List<String> some = new ArrayList<>(SITES);
    Collections.shuffle(some, random);
    return new SiteErasureCoding(CODING, new SiteReplicas(some.subList(0, 3 + random.nextInt(2))));
  }
}
