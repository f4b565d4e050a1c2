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
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Nodes have disks of 1,000 bytes, and every placement group has 50 bytes: five points of percent.
class RebalancePlannerTest {
  private static final int GROUP_BYTES = 50;

  private final List<Node> nodes = new ArrayList<>();
  private final List<PlacementGroup> groups = new ArrayList<>();
  private final Set<Integer> out = new TreeSet<>();
  private final Map<Integer, List<Integer>> owing = new TreeMap<>();
  private RebalancePlanner.Rule rule = new RebalancePlanner.Rule(10, 16, 4);

  /// @param used percent, as the disk says
  private void node(int id, String site, int used) {
    Node.Space space = new Node.Space(1_000, 1_000 - 10L * used);
    nodes.add(
        new Node(
            id, "s" + id, Role.STORAGE, new Node.Location(site, "r1"), "h:" + id, true, space));
  }

  private void groups(int count, Integer... members) {
    for (int i = 0; i < count; i++) {
      groups.add(new PlacementGroup(groups.size() + 1, 1, List.of(members)));
    }
  }

  private List<PlacementGroup> plan() {
    RebalancePlanner.Inputs sight =
        new RebalancePlanner.Inputs(
            out::contains,
            group -> GROUP_BYTES,
            group -> owing.getOrDefault(group.id(), List.of()));
    return RebalancePlanner.plan(nodes, groups, rule, sight);
  }

  /// Three nodes that are half full, and an empty one.
  private void oneIsNew() {
    node(1, "a", 50);
    node(2, "a", 50);
    node(3, "a", 50);
    node(4, "a", 0);
    groups(10, 1, 2, 3);
  }

  @Test
  void aGroupMovesToANewNodeAndKeepsItsMemberMeanwhile() {
    oneIsNew();
    List<Member> expected =
        List.of(
            new Member(1, State.MOVING, 2),
            new Member(2, State.FULL, 1),
            new Member(3, State.FULL, 1),
            new Member(4, State.BACKFILLING, 2));

    List<PlacementGroup> moves = plan();

    assertEquals(1, moves.size(), "one at a time to each node in one plan");
    assertEquals(expected, moves.get(0).members());
    assertEquals(2, moves.get(0).epoch());
  }

  @Test
  void nodesThatDifferLittleKeepWhatTheyHave() {
    node(1, "a", 50);
    node(2, "a", 50);
    node(3, "a", 50);
    node(4, "a", 39);
    groups(4, 1, 2, 3);
    groups(3, 1, 2, 4);
    groups(3, 1, 3, 4);
    groups(3, 2, 3, 4);
    assertEquals(List.of(), plan());
  }

  @Test
  void repairGoesFirst() {
    oneIsNew();
    node(5, "a", 0);
    groups.add(
        new PlacementGroup(
            99,
            3,
            3,
            List.of(
                new Member(2, State.FULL, 1),
                new Member(3, State.FULL, 1),
                new Member(5, State.BACKFILLING, 3))));
    assertEquals(List.of(), plan(), "a group lacks a copy");
    groups.removeLast();
    assertFalse(plan().isEmpty());
    nodes.set(1, nodes.get(1).withState(false, "h:2", nodes.get(1).space()));
    assertEquals(List.of(), plan(), "a node is down");
    nodes.set(1, nodes.get(1).withState(true, "h:2", nodes.get(1).space()));
    out.add(2);
    assertEquals(List.of(), plan(), "a node is lost");
    out.clear();
    nodes.set(1, nodes.get(1).withAdminState(Node.AdminState.DRAINING));
    assertEquals(List.of(), plan(), "a node is drained");
  }

  @Test
  void aGroupWhoseMemberLacksChunksStays() {
    oneIsNew();
    groups.forEach(group -> owing.put(group.id(), List.of(1, 2)));
    assertEquals(List.of(), plan());
    owing.remove(7);
    assertEquals(List.of(7), plan().stream().map(PlacementGroup::id).toList());
  }

  @Test
  void aNodeWithRoomFetchesWhatItOwesBeforeItMoves() {
    oneIsNew();
    groups.forEach(group -> owing.put(group.id(), List.of(1)));
    assertEquals(List.of(), plan());
  }

  @Test
  void aFullNodeIsRelievedThoughItOwesCopiesEverywhere() {
    node(1, "a", 100);
    node(2, "a", 90);
    node(3, "a", 90);
    node(4, "a", 0);
    groups(18, 1, 2, 3);
    groups.forEach(group -> owing.put(group.id(), List.of(1)));
    assertEquals(List.of(List.of(1)), plan().stream().map(it -> it.in(State.MOVING)).toList());
  }

  @Test
  void whatADiskHasNotFreedYetIsNotMovedAgain() {
    node(1, "a", 80);
    node(2, "a", 40);
    node(3, "a", 40);
    node(4, "a", 40);
    groups(2, 1, 2, 3);
    groups(2, 1, 2, 4);
    groups(2, 1, 3, 4);
    groups(2, 2, 3, 4);
    assertEquals(List.of(), plan(), "its groups are no larger than those of others");
  }

  @Test
  void nodesOnOneDiskAreLeftAlone() {
    oneIsNew();
    nodes.replaceAll(node -> node.withState(true, node.address(), new Node.Space(1_000, 400)));
    assertEquals(List.of(), plan());
  }

  @Test
  void copiesStayAtAsManySites() {
    node(1, "a", 50);
    node(2, "b", 50);
    node(3, "c", 50);
    node(4, "b", 0);
    groups(10, 1, 2, 3);
    assertEquals(List.of(2), plan().get(0).in(State.MOVING));
  }

  @Test
  void aNodeThatIsNearlyFullIsRelievedFirstAndForLess() {
    node(1, "a", 80);
    node(2, "a", 75);
    node(3, "a", 70);
    node(4, "a", 70);
    groups(14, 1, 2, 3);
    groups(1, 1, 2, 4);
    groups(1, 1, 3, 4);
    groups(12, 4, 5, 6);
    node(5, "a", 60);
    node(6, "a", 60);
    assertEquals(List.of(1), plan().get(0).in(State.MOVING), "the fullest by its groups");
    nodes.set(2, nodes.get(2).withState(true, "h:3", new Node.Space(1_000, 100)));
    assertEquals(List.of(3), plan().get(0).in(State.MOVING), "its disk is nearly full");
  }

  @Test
  void aFullNodeIsNotFilled() {
    oneIsNew();
    nodes.replaceAll(
        node -> node.withState(true, "h", new Node.Space(1_000, node.id() == 4 ? 90 : 0)));
    assertEquals(List.of(), plan());
    nodes.replaceAll(
        node -> node.withState(true, "h", new Node.Space(1_000, node.id() == 4 ? 110 : 0)));
    assertEquals(1, plan().size());
  }

  @Test
  void fewGroupsMoveAtOnce() {
    oneIsNew();
    for (int round = 0; round < RebalancePlanner.MAX_MOVES_PER_NODE; round++) {
      List<PlacementGroup> moves = plan();
      assertEquals(1, moves.size());
      moves.forEach(group -> groups.set(group.id() - 1, group));
    }
    assertEquals(List.of(), plan(), "the new node has enough to do");
    node(5, "a", 0);
    assertEquals(1, plan().size());
    rule = new RebalancePlanner.Rule(10, 2, 4);
    assertEquals(List.of(), plan(), "no more at the same time");
  }

  @Test
  void nothingMovesIfAnOperatorSaysSo() {
    oneIsNew();
    assertTrue(RebalancePlanner.isImbalanced(nodes, rule));
    rule = new RebalancePlanner.Rule(10, 0, 4);
    assertFalse(RebalancePlanner.isImbalanced(nodes, rule));
    assertEquals(List.of(), plan());
  }

  @Test
  void aNodeStaysInHalfOfTheGroupsThatItShouldBeIn() {
    oneIsNew();
    rule = new RebalancePlanner.Rule(10, 16, 20);
    assertEquals(List.of(), plan());
    rule = new RebalancePlanner.Rule(10, 16, 18);
    assertEquals(1, plan().size());
  }

  @Test
  void p6CopiesAtOneSiteSpreadThoughNodesAreEven() {
    for (int id = 1; id <= 6; id++) {
      node(id, id <= 3 ? "a" : "b", 10);
    }
    groups(2, 1, 2, 3);
    groups(2, 4, 5, 6);

    for (int round = 0; round < 4; round++) {
      for (PlacementGroup move : plan()) {
        groups.set(move.id() - 1, new PlacementGroup(move.id(), 1, move.writers()));
      }
    }

    assertEquals(List.of(), plan());
    for (PlacementGroup group : groups) {
      assertEquals(
          2, group.fullNodes().stream().map(id -> id <= 3).distinct().count(), group::toString);
    }
  }

  @Test
  void aSiteThatHasItsShareGetsNoMoreForTheSakeOfSpread() {
    node(1, "a", 30);
    node(2, "a", 30);
    node(3, "a", 30);
    node(4, "a", 30);
    node(5, "b", 30);
    groups(4, 1, 2, 5);
    groups(4, 3, 4, 5);
    groups(2, 1, 2, 3);

    assertEquals(List.of(), plan());
  }
}
