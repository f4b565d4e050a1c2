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
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests membership transitions. A membership is written as `1 2 3:backfilling 4:leaving
/// 5:surplus`; members without a state are full.
class RepairPlannerTest {
  private final List<Node> nodes = new ArrayList<>();
  private final Set<Integer> out = new TreeSet<>();
  private boolean swept;
  private boolean settled;
  private boolean awaited;

  private static Node node(int id, String site, boolean up, Node.AdminState adminState) {
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    return new Node(id, "s" + id, Role.STORAGE, new Node.Location(site, "r1"), "h:" + id, up, space)
        .withAdminState(adminState);
  }

  private void up(int... ids) {
    Arrays.stream(ids).forEach(id -> nodes.add(node(id, "a", true, Node.AdminState.SERVING)));
  }

  private void lost(int id) {
    nodes.add(node(id, "a", false, Node.AdminState.SERVING));
    out.add(id);
  }

  private void draining(int id) {
    nodes.add(node(id, "a", true, Node.AdminState.DRAINING));
  }

  private static PlacementGroup group(int replicas, String membership) {
    List<Member> members = new ArrayList<>();
    for (String token : membership.split(" ", -1)) {
      String[] parts = token.split(":", -1);
      State state =
          parts.length == 1 ? State.FULL : State.valueOf(parts[1].toUpperCase(Locale.ROOT));
      members.add(new Member(Integer.parseInt(parts[0]), state, 1));
    }
    return new PlacementGroup(1, 1, replicas, members);
  }

  private static String format(PlacementGroup group) {
    return group.members().stream()
        .map(member ->
            member.state() == State.FULL
                ? String.valueOf(member.node())
                : member.node() + ":" + member.state().name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(" "));
  }

  /// Returns the membership after one planning round, which may be unchanged.
  private String next(String membership) {
    PlacementGroup now = group(3, membership);
    List<PlacementGroup> changed = RepairPlanner.plan(nodes, List.of(now), inputs());
    assertTrue(changed.size() <= 1);
    assertTrue(changed.isEmpty() || !isStable(now), "a group reported as stable must not change");
    return changed.stream()
        .peek(next -> assertEquals(2, next.epoch()))
        .map(RepairPlannerTest::format)
        .findFirst()
        .orElse(membership);
  }

  private boolean isStable(PlacementGroup group) {
    return RepairPlanner.isStable(nodes, List.of(group), out::contains);
  }

  private RepairPlanner.Inputs inputs() {
    return new RepairPlanner.Inputs(
        out::contains, (group, member) -> swept, group -> settled, group -> awaited);
  }

  @Test
  void healthyGroupIsUnchanged() {
    up(1, 2, 3, 4);
    nodes.set(2, node(3, "a", false, Node.AdminState.SERVING));
    assertEquals("1 2 3", next("1 2 3"), "a node is not replaced until it is marked out");
    assertTrue(isStable(group(3, "1 2 3")));
    lost(5);
    assertTrue(isStable(group(3, "1 2 3")));
    assertFalse(isStable(group(3, "1 2 5")));
    assertFalse(isStable(group(3, "1 2")));
    assertFalse(isStable(group(3, "1 2 3:backfilling")));
  }

  @Test
  void lostNodeIsReplaced() {
    up(1, 2, 4);
    lost(3);
    assertEquals("1 2 3:leaving 4:backfilling", next("1 2 3"));
    assertEquals("1 2 3:leaving 4:backfilling", next("1 2 3:leaving 4:backfilling"));
    swept = true;
    assertEquals("1 2 3:leaving 4", next("1 2 3:leaving 4:backfilling"));
    swept = false;
    settled = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:leaving 4"));
    assertEquals("1 2 3:surplus 4", next("1 2 3:surplus 4"));
    swept = true;
    assertEquals(
        "1 2 3:surplus 4",
        next("1 2 3:surplus 4"),
        "a node that is down cannot have deleted its replicas");
    nodes.set(3, node(3, "a", true, Node.AdminState.SERVING));
    assertEquals("1 2 4", next("1 2 3:surplus 4"));
  }

  @Test
  void drainingNodeServesUntilReplaced() {
    up(1, 2, 4);
    draining(3);
    assertEquals("1 2 3:leaving 4:backfilling", next("1 2 3"));
  }

  @Test
  void movingMemberBecomesSurplusAfterBackfill() {
    up(1, 2, 3, 4);
    assertEquals(
        "1 2 3:moving 4:backfilling",
        next("1 2 3:moving 4:backfilling"),
        "the moving member is not reinstated");
    settled = true;
    assertEquals("1 2 3:moving 4:backfilling", next("1 2 3:moving 4:backfilling"));
    settled = false;
    swept = true;
    assertEquals(
        "1 2 3:moving 4", next("1 2 3:moving 4:backfilling"), "earlier writes must finish first");
    settled = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:moving 4"));
  }

  @Test
  void membersNeededByWriterStayUnlessLost() {
    up(1, 4, 5);
    draining(2);
    lost(3);
    settled = true;
    awaited = true;
    assertEquals("1 2:leaving 3:surplus 4 5", next("1 2:leaving 3:leaving 4 5"));
    awaited = false;
    assertEquals("1 2:surplus 3:surplus 4 5", next("1 2:leaving 3:surplus 4 5"));
  }

  @Test
  void surplusMemberIsNotReinstatedDuringNextMove() {
    up(1, 2, 3, 4, 5);
    assertEquals(
        "1 2 3:moving 4:backfilling 5:surplus", next("1 2 3:moving 4:backfilling 5:surplus"));
  }

  @Test
  void movingMemberIsReinstatedWhenAnotherIsLost() {
    up(1, 2, 3);
    lost(4);
    assertEquals("1 2 3:backfilling 4:leaving", next("1 2 3:moving 4:backfilling"));
    nodes.clear();
    out.clear();
    up(1, 3, 4);
    lost(2);
    assertEquals("1 2:leaving 3:backfilling 4:backfilling", next("1 2 3:moving 4:backfilling"));
  }

  @Test
  void movingMemberIsReinstatedWhenTargetRunsOutOfSpace() {
    up(1, 2, 3);
    Node.Space full = new Node.Space(1L << 40, 0);
    nodes.add(node(4, "a", true, Node.AdminState.SERVING).withState(true, "h:4", full));
    assertEquals("1 2 3:moving 4:leaving", next("1 2 3:moving 4:backfilling"));
    assertEquals("1 2 3:backfilling 4:leaving", next("1 2 3:moving 4:leaving"));
    nodes.set(2, nodes.get(2).withState(true, "h:3", full));
    assertEquals(
        "1 2 3:moving 4:leaving", next("1 2 3:moving 4:leaving"), "no candidate has free space");
    up(5);
    assertEquals("1 2 3:moving 4:leaving 5:backfilling", next("1 2 3:moving 4:leaving"));
    assertEquals("1 2 3 4:leaving", next("1 2 3 4:backfilling"));
  }

  @Test
  void movingMemberCanBeDrained() {
    up(1, 2, 4);
    draining(3);
    assertEquals("1 2 3:moving 4:backfilling", next("1 2 3:moving 4:backfilling"));
  }

  @Test
  void memberStaysWithoutReplacement() {
    up(1, 2);
    lost(3);
    assertEquals("1 2 3", next("1 2 3"));
    out.clear();
    nodes.remove(2);
    draining(3);
    assertEquals("1 2 3", next("1 2 3"));
  }

  @Test
  void nodeWithoutFreeSpaceIsNotBackfilled() {
    up(1, 2);
    lost(3);
    Node.Space full = new Node.Space(1L << 40, 1L << 30);
    nodes.add(node(4, "a", true, Node.AdminState.SERVING).withState(true, "h:4", full));
    assertEquals("1 2 3", next("1 2 3"));
  }

  @Test
  void replacementMaximizesSiteSpread() {
    nodes.add(node(1, "a", true, Node.AdminState.SERVING));
    nodes.add(node(2, "b", true, Node.AdminState.SERVING));
    nodes.add(node(4, "a", true, Node.AdminState.SERVING));
    nodes.add(node(5, "c", true, Node.AdminState.SERVING));
    lost(3);
    assertEquals("1 2 3:leaving 5:backfilling", next("1 2 3"));
  }

  @Test
  void returningNodeBackfillsAlongsideReplacement() {
    up(1, 2, 3, 4);
    assertEquals("1 2 3:backfilling 4:backfilling", next("1 2 3:leaving 4:backfilling"));
    assertEquals(
        "1 2 3 4:leaving", next("1 2 3 4:backfilling"), "the member that completes first stays");
  }

  @Test
  void cancelledDrainDoesNotUndoCompletedReplacement() {
    up(1, 2, 3, 4);
    settled = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:leaving 4"), "the replacement is already complete");
    swept = true;
    assertEquals("1 2 4", next("1 2 3:surplus 4"));
  }

  @Test
  void surplusMemberIsReinstatedWhenAnotherIsLost() {
    up(1, 2, 3);
    lost(4);
    assertEquals("1 2 3:backfilling 4:leaving", next("1 2 3:surplus 4"));
  }

  @Test
  void lostReplacementIsReplaced() {
    up(1, 2, 5);
    lost(3);
    lost(4);
    assertEquals("1 2 3:leaving 4:leaving 5:backfilling", next("1 2 3:leaving 4:backfilling"));
  }

  @Test
  void leavingMemberStaysUntilAllFullMembersAreUp() {
    up(1, 2, 3);
    draining(4);
    settled = true;
    nodes.set(0, node(1, "a", false, Node.AdminState.SERVING));
    assertEquals("1 2 3 4:leaving", next("1 2 3 4:leaving"));
  }

  @Test
  void removedMemberIsReplaced() {
    up(1, 2, 4);
    assertEquals("1 2 4:backfilling", next("1 2"));
  }

  @Test
  void groupWithFewestFullMembersIsRepairedFirst() {
    up(1, 2, 4);
    lost(3);
    PlacementGroup one = new PlacementGroup(1, 1, 3, group(3, "1 2 3").members());
    PlacementGroup two = new PlacementGroup(2, 1, 3, group(3, "1 3").members());
    assertEquals(
        List.of(2, 1),
        RepairPlanner.plan(nodes, List.of(one, two), inputs()).stream()
            .map(PlacementGroup::id)
            .toList());
  }

  @Test
  void backfillsPerNodeAreLimited() {
    up(1, 2, 4);
    lost(3);
    List<PlacementGroup> groups = new ArrayList<>();
    for (int id = 1; id <= 40; id++) {
      PlacementGroup group = group(3, "1 2 3");
      groups.add(new PlacementGroup(id, 1, 3, group.members()));
    }
    assertEquals(
        RepairPlanner.MAX_BACKFILLS_PER_NODE, RepairPlanner.plan(nodes, groups, inputs()).size());
  }

  @Test
  void atRiskGroupDoesNotWaitForDrain() {
    up(1, 2, 4);
    draining(3);
    lost(5);
    List<PlacementGroup> groups = new ArrayList<>();
    for (int id = 1; id <= RepairPlanner.MAX_BACKFILLS_PER_NODE; id++) {
      groups.add(new PlacementGroup(id, 1, 3, group(3, "1 2 3:leaving 4:backfilling").members()));
    }
    groups.add(new PlacementGroup(20, 1, 3, group(3, "1 2 5").members()));
    groups.add(new PlacementGroup(21, 1, 3, group(3, "1 2:backfilling 5").members()));
    assertEquals(
        List.of("1 2:backfilling 5:leaving 4:backfilling"),
        RepairPlanner.plan(nodes, groups, inputs()).stream()
            .map(RepairPlannerTest::format)
            .toList());
  }

  static Stream<Arguments> stableMemberships() {
    return Stream.of("1 2 3", "1 2 3 9:surplus", "4 5 6").map(Arguments::of);
  }

  @ParameterizedTest
  @MethodSource("stableMemberships")
  void noUnnecessaryMoves(String membership) {
    up(1, 2, 3, 4, 5, 6, 9);
    assertEquals(membership, next(membership));
  }

  @Test
  void unrecoverableStripesDoNotBlockOtherRepairs() {
    up(1, 2, 4);
    lost(3);
    List<PlacementGroup> groups = new ArrayList<>(List.of(group(3, "1 2 3")));
    for (int id = 10; id < 10 + 2 * RepairPlanner.MAX_BACKFILLS_PER_NODE; id++) {
      List<Member> members =
          group(1, id % 2 == 0 ? "3:leaving 4:backfilling" : "3:leaving 2:backfilling").members();
      groups.add(new PlacementGroup(id, 1, 1, members).in(id - id % 2));
    }
    assertEquals(
        List.of("1 2 3:leaving 4:backfilling"),
        RepairPlanner.plan(nodes, groups, inputs()).stream()
            .map(RepairPlannerTest::format)
            .toList());
  }

  @Test
  void replacementThatRunsOutOfSpaceIsReplaced() {
    up(1, 2, 5);
    lost(3);
    nodes.add(
        node(4, "a", true, Node.AdminState.SERVING)
            .withState(true, "h:4", new Node.Space(1L << 40, 0)));
    assertEquals("1 2 3:leaving 4:backfilling 5:backfilling", next("1 2 3:leaving 4:backfilling"));
    assertEquals("1 2 3:leaving 4:leaving 5", next("1 2 3:leaving 4:backfilling 5"));
  }

  @Test
  void largerNodeIsPreferredAsReplacement() {
    up(1, 2, 5);
    lost(3);
    nodes.add(
        node(4, "a", true, Node.AdminState.SERVING)
            .withState(true, "h:4", new Node.Space(1L << 37, 1L << 37)));
    assertEquals("1 2 3:leaving 5:backfilling", next("1 2 3"));
  }

  @Test
  void p6RecoveredSiteKeepsItsReplica() {
    up(1, 2, 4);
    nodes.add(node(3, "b", true, Node.AdminState.SERVING));
    List<PlacementGroup> repaired = List.of(group(3, "1 2 3:surplus 4"));
    assertEquals(List.of(), SpreadPlanner.reinstate(nodes, repaired, node -> false));
    assertEquals(repaired, SpreadPlanner.poorlySpreadGroups(nodes, repaired));

    List<PlacementGroup> reinstated = SpreadPlanner.reinstate(nodes, repaired, node -> true);

    assertEquals("1 2 4:moving 3:backfilling", format(reinstated.getFirst()));
    assertEquals(List.of(), SpreadPlanner.reinstate(nodes, reinstated, node -> true));
    assertEquals("1 2 4:moving 3:backfilling", next("1 2 4:moving 3:backfilling"));
    swept = true;
    settled = true;
    assertEquals("1 2 4:surplus 3", next("1 2 4:moving 3:backfilling"));
    List<PlacementGroup> spread = List.of(group(3, "1 2 4:surplus 3"));
    assertEquals(List.of(), SpreadPlanner.reinstate(nodes, spread, node -> true));
    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, spread));
  }
}
