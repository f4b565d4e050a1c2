package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// P6: fragments spread over sites and racks again. Nodes are numbered from 1 and written as their
/// site and rack, `a1`; their disks have 1,000 bytes, and every placement group has 10.
class StripeSpreadTest {
  private static final RebalancePlanner.Rule RULE = new RebalancePlanner.Rule(10, 16, 2);

  private final List<Node> nodes = new ArrayList<>();
  private final List<PlacementGroup> groups = new ArrayList<>();

  private void nodes(String places) {
    for (String word : places.split(" ", -1)) {
      int id = nodes.size() + 1;
      Node.Location place = new Node.Location(word.substring(0, 1), word.substring(1));
      nodes.add(new Node(id, "s" + id, Role.STORAGE, place, "h", true, new Node.Space(1_000, 900)));
    }
  }

  private void set(int node, boolean up, long freeBytes) {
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

  private List<PlacementGroup> balance() {
    RebalancePlanner.Inputs sight =
        new RebalancePlanner.Inputs(node -> false, group -> 10, group -> List.of());
    return RebalancePlanner.plan(nodes, groups, RULE, sight);
  }

  private List<PlacementGroup> takeBack() {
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

  /// Runs the planners until they rest; answers how many fragments balancing has moved.
  private int settle() {
    RepairPlanner.Inputs done =
        new RepairPlanner.Inputs(node -> false, (group, member) -> true, group -> true);
    int moves = 0;
    for (int round = 0; round < 100; round++) {
      List<PlacementGroup> begun = balance();
      moves += begun.size();
      if (!apply(begun) && !apply(RepairPlanner.plan(nodes, groups, done))) {
        return moves;
      }
    }
    throw new AssertionError("it goes on for ever: " + groups);
  }

  private String places() {
    return groups.stream()
        .flatMap(group -> group.writers().stream())
        .map(node -> nodes.get(node - 1).location())
        .map(place -> place.site() + place.rack())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  @Test
  void aStripeThatIsAtEverySiteIsSpreadUntilNoneHasTooMuch() {
    nodes("a1 a1 a1 a1 b1 b1 c1 c1");
    stripe(1, 2, 3, 4, 5, 7);
    assertEquals(2, settle());
    assertEquals("a1 a1 b1 b1 c1 c1", places());
    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, groups));
  }

  @Test
  void theMostCrowdedFragmentsMoveOneAfterTheOther() {
    nodes("b1 b1 a1 a1 a1 a1 c1 c1 b1");
    stripe(1, 2, 3, 4, 5, 6);
    assertEquals(List.of(3), balance().stream().map(PlacementGroup::id).toList());
    assertTrue(apply(balance()));
    assertEquals(List.of(), balance());
    assertEquals(1, settle());
    assertEquals("a1 a1 b1 b1 c1 c1", places());
  }

  @Test
  void fragmentsSpreadOverRacks() {
    nodes("a1 a2 a3 a3 a4 a5 a6");
    stripe(1, 2, 3, 4);
    assertEquals(1, settle());
    assertEquals("a1 a2 a3 a4", places());
  }

  @Test
  void aSiteWhoseNodesAllHaveAFragmentGetsNoOther() {
    nodes("a1 a1 a1 a1 a1 a1 b1");
    stripe(1, 2, 3, 4, 5, 7);
    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, groups));

    nodes("b1");
    set(8, true, 0);
    assertEquals(5, SpreadPlanner.poorlySpreadGroups(nodes, groups).size());
    assertEquals(List.of(), balance(), "the only one that has none is full");
  }

  @Test
  void aSiteThatIsBackKeepsItsFragments() {
    nodes("a1 a1 a1 b1 b1 b1 c1 c1");
    stripe(1, 2, 3, 4, 5, 6);
    surplus(3, 7);
    surplus(6, 8);
    assertTrue(apply(takeBack()));
    assertTrue(apply(takeBack()), "it does not wait for the first");
    assertEquals(List.of(), takeBack());
    assertEquals(0, settle());
    assertEquals("a1 a1 b1 b1 c1 c1", places());
  }

  @Test
  void aNodeThatHadTwoFragmentsGetsOneBack() {
    nodes("a1 a1 a1 a1 b1 b1");
    stripe(1, 2, 3, 4);
    surplus(1, 5);
    surplus(2, 5);
    assertTrue(apply(takeBack()));
    assertEquals(List.of(), takeBack());
  }

  @Test
  void noFragmentMovesWhileAnotherIsMissing() {
    nodes("a1 a1 a1 a1 b1 a1");
    stripe(1, 2, 3, 4);
    surplus(1, 5);
    set(4, false, 900);
    assertEquals(List.of(), takeBack());

    List<Member> repairing =
        List.of(new Member(4, State.LEAVING, 2), new Member(6, State.BACKFILLING, 2));
    groups.set(3, groups.get(3).withMembers(repairing));
    assertEquals(List.of(), takeBack());
    assertEquals(List.of(), balance());
  }

  /// One of the two fragments at site a is on its way to c: the other must not go to b.
  @Test
  void eveningOutDoesNotCrowdAStripe() {
    nodes("a1 a1 b1 b1 c1");
    stripe(1, 2, 3);
    for (int i = 0; i < 20; i++) {
      stripe(2, 3, 5);
    }
    List.of(2, 3, 5).forEach(node -> set(node, true, 800));
    set(1, true, 0);
    set(4, true, 1_000);
    apply(List.of(SpreadPlanner.withMove(groups.getFirst(), 1, 5)));

    assertTrue(apply(balance()));

    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, groups));
  }
}
