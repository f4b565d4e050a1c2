package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// P6: tests that shards are redistributed across sites and racks. Nodes are numbered from 1 and
/// written as site and rack, such as `a1`. Each node has a capacity of 1,000 bytes, and each
/// placement group stores 10.
class StripeSpreadTest {
  private static final RebalancePlanner.Rule RULE = new RebalancePlanner.Rule(10, 16, 2);

  private final List<Node> nodes = new ArrayList<>();
  private final List<PlacementGroup> groups = new ArrayList<>();

  private void nodes(String locations) {
    for (String token : locations.split(" ", -1)) {
      int id = nodes.size() + 1;
      Node.Location location = new Node.Location(token.substring(0, 1), token.substring(1));
      nodes.add(
          new Node(id, "s" + id, Role.STORAGE, location, "h", true, new Node.Space(1_000, 900)));
    }
  }

  private void setNodeState(int node, boolean up, long freeBytes) {
    nodes.set(node - 1, nodes.get(node - 1).withState(up, "h", new Node.Space(1_000, freeBytes)));
  }

  private void stripe(int... members) {
    int first = groups.size() + 1;
    for (int node : members) {
      groups.add(new PlacementGroup(groups.size() + 1, 1, List.of(node)).in(first));
    }
  }

  private void surplus(int group, int node) {
    List<Member> members = new ArrayList<>(groups.get(group - 1).members());
    members.add(new Member(node, State.SURPLUS, 1));
    apply(List.of(groups.get(group - 1).withMembers(members)));
  }

  private List<PlacementGroup> rebalance() {
    RebalancePlanner.Inputs inputs =
        new RebalancePlanner.Inputs(node -> false, group -> 10, group -> List.of());
    return RebalancePlanner.plan(nodes, groups, RULE, inputs);
  }

  private List<PlacementGroup> reinstate() {
    return SpreadPlanner.reinstate(nodes, groups, node -> true);
  }

  private boolean apply(List<PlacementGroup> changed) {
    changed.forEach(group -> groups.set(group.id() - 1, group));
    for (List<PlacementGroup> stripe : Stripes.of(groups)) {
      List<Integer> holders = stripe.stream().flatMap(it -> it.holders().stream()).toList();
      assertEquals(holders.size(), holders.stream().distinct().count(), stripe::toString);
      assertFalse(stripe.stream().anyMatch(it -> it.completeNodes().isEmpty()), stripe::toString);
    }
    return !changed.isEmpty();
  }

  /// Runs the planners until they converge and returns the number of shards moved by rebalancing.
  private int settle() {
    RepairPlanner.Inputs done =
        new RepairPlanner.Inputs(node -> false, (group, member) -> true, group -> true);
    int moves = 0;
    for (int round = 0; round < 100; round++) {
      List<PlacementGroup> started = rebalance();
      moves += started.size();
      if (!apply(started) && !apply(RepairPlanner.plan(nodes, groups, done))) {
        return moves;
      }
    }
    throw new AssertionError("did not converge: " + groups);
  }

  private String shardLocations() {
    return groups.stream()
        .flatMap(group -> group.writers().stream())
        .map(node -> nodes.get(node - 1).location())
        .map(location -> location.site() + location.rack())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  @Test
  void stripeSpanningAllSitesIsStillEvenedOut() {
    nodes("a1 a1 a1 a1 b1 b1 c1 c1");
    stripe(1, 2, 3, 4, 5, 7);
    assertEquals(2, settle());
    assertEquals("a1 a1 b1 b1 c1 c1", shardLocations());
    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, groups));
  }

  @Test
  void shardsLeaveMostCrowdedSiteOneAtATime() {
    nodes("b1 b1 a1 a1 a1 a1 c1 c1 b1");
    stripe(1, 2, 3, 4, 5, 6);
    assertEquals(List.of(3), rebalance().stream().map(PlacementGroup::id).toList());
    assertTrue(apply(rebalance()));
    assertEquals(List.of(), rebalance());
    assertEquals(1, settle());
    assertEquals("a1 a1 b1 b1 c1 c1", shardLocations());
  }

  @Test
  void shardsSpreadAcrossRacks() {
    nodes("a1 a2 a3 a3 a4 a5 a6");
    stripe(1, 2, 3, 4);
    assertEquals(1, settle());
    assertEquals("a1 a2 a3 a4", shardLocations());
  }

  @Test
  void siteWithoutUnusedNodeGetsNoMoreShards() {
    nodes("a1 a1 a1 a1 a1 a1 b1");
    stripe(1, 2, 3, 4, 5, 7);
    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, groups));

    nodes("b1");
    setNodeState(8, true, 0);
    assertEquals(5, SpreadPlanner.poorlySpreadGroups(nodes, groups).size());
    assertEquals(List.of(), rebalance(), "the only eligible node is full");
  }

  @Test
  void recoveredSiteKeepsItsShards() {
    nodes("a1 a1 a1 b1 b1 b1 c1 c1");
    stripe(1, 2, 3, 4, 5, 6);
    surplus(3, 7);
    surplus(6, 8);
    assertTrue(apply(reinstate()));
    assertTrue(apply(reinstate()), "the second reinstatement does not wait for the first");
    assertEquals(List.of(), reinstate());
    assertEquals(0, settle());
    assertEquals("a1 a1 b1 b1 c1 c1", shardLocations());
  }

  @Test
  void nodeWithTwoSurplusShardsIsReinstatedForOnlyOne() {
    nodes("a1 a1 a1 a1 b1 b1");
    stripe(1, 2, 3, 4);
    surplus(1, 5);
    surplus(2, 5);
    assertTrue(apply(reinstate()));
    assertEquals(List.of(), reinstate());
  }

  @Test
  void noShardMovesWhileAnotherIsMissing() {
    nodes("a1 a1 a1 a1 b1 a1");
    stripe(1, 2, 3, 4);
    surplus(1, 5);
    setNodeState(4, false, 900);
    assertEquals(List.of(), reinstate());

    List<Member> repairing =
        List.of(new Member(4, State.LEAVING, 2), new Member(6, State.BACKFILLING, 2));
    groups.set(3, groups.get(3).withMembers(repairing));
    assertEquals(List.of(), reinstate());
    assertEquals(List.of(), rebalance());
  }

  /// One of the two shards at site a is moving to site c, so the other must not move to site b.
  @Test
  void rebalancingDoesNotWorsenSpread() {
    nodes("a1 a1 b1 b1 c1");
    stripe(1, 2, 3);
    for (int i = 0; i < 20; i++) {
      stripe(2, 3, 5);
    }
    List.of(2, 3, 5).forEach(node -> setNodeState(node, true, 800));
    setNodeState(1, true, 0);
    setNodeState(4, true, 1_000);
    apply(List.of(SpreadPlanner.withMove(groups.getFirst(), 1, 5)));

    assertTrue(apply(rebalance()));

    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, groups));
  }
}
