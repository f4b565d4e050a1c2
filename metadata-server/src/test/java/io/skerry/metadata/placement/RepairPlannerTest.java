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

/// Memberships are written as words: `1 2 3:filling 4:leaving 5:surplus`; members without a word
/// are full.
class RepairPlannerTest {
  private final List<Node> nodes = new ArrayList<>();
  private final Set<Integer> out = new TreeSet<>();
  private boolean swept;
  private boolean settled;
  private boolean awaited;

  private static Node node(int id, String site, boolean up, Node.AdminState duty) {
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    return new Node(id, "s" + id, Role.STORAGE, new Node.Location(site, "r1"), "h:" + id, up, space)
        .withAdminState(duty);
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

  private static PlacementGroup group(int replicas, String words) {
    List<Member> members = new ArrayList<>();
    for (String word : words.split(" ", -1)) {
      String[] parts = word.split(":", -1);
      State state =
          parts.length == 1 ? State.FULL : State.valueOf(parts[1].toUpperCase(Locale.ROOT));
      members.add(new Member(Integer.parseInt(parts[0]), state, 1));
    }
    return new PlacementGroup(1, 1, replicas, members);
  }

  private static String words(PlacementGroup group) {
    return group.members().stream()
        .map(
            member ->
                member.state() == State.FULL
                    ? String.valueOf(member.node())
                    : member.node() + ":" + member.state().name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(" "));
  }

  /// The next membership, or the same if nothing changes.
  private String next(String words) {
    PlacementGroup now = group(3, words);
    List<PlacementGroup> changed = RepairPlanner.plan(nodes, List.of(now), sight());
    assertTrue(changed.size() <= 1);
    assertTrue(changed.isEmpty() || !atRest(now), "nobody would look for this change");
    return changed.stream()
        .peek(next -> assertEquals(2, next.epoch()))
        .map(RepairPlannerTest::words)
        .findFirst()
        .orElse(words);
  }

  private boolean atRest(PlacementGroup group) {
    return RepairPlanner.isStable(nodes, List.of(group), out::contains);
  }

  private RepairPlanner.Inputs sight() {
    return new RepairPlanner.Inputs(
        out::contains, (group, member) -> swept, group -> settled, group -> awaited);
  }

  @Test
  void aWholeGroupStaysAsItIs() {
    up(1, 2, 3, 4);
    nodes.set(2, node(3, "a", false, Node.AdminState.SERVING));
    assertEquals("1 2 3", next("1 2 3"), "a node that is only just down is waited for");
    assertTrue(atRest(group(3, "1 2 3")));
    lost(5);
    assertTrue(atRest(group(3, "1 2 3")));
    assertFalse(atRest(group(3, "1 2 5")));
    assertFalse(atRest(group(3, "1 2")));
    assertFalse(atRest(group(3, "1 2 3:filling")));
  }

  @Test
  void aLostNodeIsReplaced() {
    up(1, 2, 4);
    lost(3);
    assertEquals("1 2 3:leaving 4:filling", next("1 2 3"));
    assertEquals("1 2 3:leaving 4:filling", next("1 2 3:leaving 4:filling"));
    swept = true;
    assertEquals("1 2 3:leaving 4", next("1 2 3:leaving 4:filling"));
    swept = false;
    settled = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:leaving 4"));
    assertEquals("1 2 3:surplus 4", next("1 2 3:surplus 4"));
    swept = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:surplus 4"), "it cannot have deleted anything");
    nodes.set(3, node(3, "a", true, Node.AdminState.SERVING));
    assertEquals("1 2 4", next("1 2 3:surplus 4"));
  }

  @Test
  void aDrainedNodeIsReplacedAndServesMeanwhile() {
    up(1, 2, 4);
    draining(3);
    assertEquals("1 2 3:leaving 4:filling", next("1 2 3"));
  }

  @Test
  void aMemberThatMovesIsGivenUpOnceTheNewOneIsFull() {
    up(1, 2, 3, 4);
    assertEquals("1 2 3:moving 4:filling", next("1 2 3:moving 4:filling"), "it is not taken back");
    settled = true;
    assertEquals("1 2 3:moving 4:filling", next("1 2 3:moving 4:filling"));
    settled = false;
    swept = true;
    assertEquals("1 2 3:moving 4", next("1 2 3:moving 4:filling"), "writers of before come first");
    settled = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:moving 4"));
  }

  @Test
  void membersThatAWriterNeedsStayUnlessTheyAreLost() {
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
  void whatIsSurplusOfAnEarlierMoveIsNotFilledAgainForTheNext() {
    up(1, 2, 3, 4, 5);
    assertEquals("1 2 3:moving 4:filling 5:surplus", next("1 2 3:moving 4:filling 5:surplus"));
  }

  @Test
  void aMemberThatMovesIsTakenBackWhenTheGroupNeedsIt() {
    up(1, 2, 3);
    lost(4);
    assertEquals("1 2 3:filling 4:leaving", next("1 2 3:moving 4:filling"));
    nodes.clear();
    out.clear();
    up(1, 3, 4);
    lost(2);
    assertEquals("1 2:leaving 3:filling 4:filling", next("1 2 3:moving 4:filling"));
  }

  @Test
  void aMemberThatMovesIsTakenBackWhenTheNewOneHasFilledUp() {
    up(1, 2, 3);
    Node.Space full = new Node.Space(1L << 40, 0);
    nodes.add(node(4, "a", true, Node.AdminState.SERVING).withState(true, "h:4", full));
    assertEquals("1 2 3:moving 4:leaving", next("1 2 3:moving 4:filling"));
    assertEquals("1 2 3:filling 4:leaving", next("1 2 3:moving 4:leaving"));
    nodes.set(2, nodes.get(2).withState(true, "h:3", full));
    assertEquals("1 2 3:moving 4:leaving", next("1 2 3:moving 4:leaving"), "all are full");
    up(5);
    assertEquals("1 2 3:moving 4:leaving 5:filling", next("1 2 3:moving 4:leaving"));
    assertEquals("1 2 3 4:leaving", next("1 2 3 4:filling"));
  }

  @Test
  void aMemberThatMovesMayBeDrained() {
    up(1, 2, 4);
    draining(3);
    assertEquals("1 2 3:moving 4:filling", next("1 2 3:moving 4:filling"));
  }

  @Test
  void withoutAnotherNodeAMemberStays() {
    up(1, 2);
    lost(3);
    assertEquals("1 2 3", next("1 2 3"));
    out.clear();
    nodes.remove(2);
    draining(3);
    assertEquals("1 2 3", next("1 2 3"));
  }

  @Test
  void aNodeWithoutRoomIsNotFilled() {
    up(1, 2);
    lost(3);
    Node.Space full = new Node.Space(1L << 40, 1L << 30);
    nodes.add(node(4, "a", true, Node.AdminState.SERVING).withState(true, "h:4", full));
    assertEquals("1 2 3", next("1 2 3"));
  }

  @Test
  void theFarthestNodeReplacesALostOne() {
    nodes.add(node(1, "a", true, Node.AdminState.SERVING));
    nodes.add(node(2, "b", true, Node.AdminState.SERVING));
    nodes.add(node(4, "a", true, Node.AdminState.SERVING));
    nodes.add(node(5, "c", true, Node.AdminState.SERVING));
    lost(3);
    assertEquals("1 2 3:leaving 5:filling", next("1 2 3"));
  }

  @Test
  void aNodeThatReturnsGoesOnBesideItsReplacement() {
    up(1, 2, 3, 4);
    assertEquals("1 2 3:filling 4:filling", next("1 2 3:leaving 4:filling"));
    assertEquals("1 2 3 4:leaving", next("1 2 3 4:filling"), "the first to be full stays");
  }

  @Test
  void aDrainThatIsTakenBackEndsWhereItWas() {
    up(1, 2, 3, 4);
    settled = true;
    assertEquals("1 2 3:surplus 4", next("1 2 3:leaving 4"), "it was too late");
    swept = true;
    assertEquals("1 2 4", next("1 2 3:surplus 4"));
  }

  @Test
  void whatIsSurplusIsTakenBackWhenAnotherIsLost() {
    up(1, 2, 3);
    lost(4);
    assertEquals("1 2 3:filling 4:leaving", next("1 2 3:surplus 4"));
  }

  @Test
  void aReplacementThatIsLostIsReplaced() {
    up(1, 2, 5);
    lost(3);
    lost(4);
    assertEquals("1 2 3:leaving 4:leaving 5:filling", next("1 2 3:leaving 4:filling"));
  }

  @Test
  void whatLeavesIsKeptUntilAllFullMembersAreUp() {
    up(1, 2, 3);
    draining(4);
    settled = true;
    nodes.set(0, node(1, "a", false, Node.AdminState.SERVING));
    assertEquals("1 2 3 4:leaving", next("1 2 3 4:leaving"));
  }

  @Test
  void aRemovedMemberIsMadeUpFor() {
    up(1, 2, 4);
    assertEquals("1 2 4:filling", next("1 2"));
  }

  @Test
  void theGroupWithFewestFullMembersComesFirst() {
    up(1, 2, 4);
    lost(3);
    PlacementGroup one = new PlacementGroup(1, 1, 3, group(3, "1 2 3").members());
    PlacementGroup two = new PlacementGroup(2, 1, 3, group(3, "1 3").members());
    assertEquals(
        List.of(2, 1),
        RepairPlanner.plan(nodes, List.of(one, two), sight()).stream()
            .map(PlacementGroup::id)
            .toList());
  }

  @Test
  void fillingIsBoundedForEachNode() {
    up(1, 2, 4);
    lost(3);
    List<PlacementGroup> groups = new ArrayList<>();
    for (int id = 1; id <= 40; id++) {
      PlacementGroup group = group(3, "1 2 3");
      groups.add(new PlacementGroup(id, 1, 3, group.members()));
    }
    assertEquals(
        RepairPlanner.MAX_BACKFILLS_PER_NODE, RepairPlanner.plan(nodes, groups, sight()).size());
  }

  @Test
  void aGroupAtRiskDoesNotWaitForADrain() {
    up(1, 2, 4);
    draining(3);
    lost(5);
    List<PlacementGroup> groups = new ArrayList<>();
    for (int id = 1; id <= RepairPlanner.MAX_BACKFILLS_PER_NODE; id++) {
      groups.add(new PlacementGroup(id, 1, 3, group(3, "1 2 3:leaving 4:filling").members()));
    }
    groups.add(new PlacementGroup(20, 1, 3, group(3, "1 2 5").members()));
    groups.add(new PlacementGroup(21, 1, 3, group(3, "1 2:filling 5").members()));
    assertEquals(
        List.of("1 2:filling 5:leaving 4:filling"),
        RepairPlanner.plan(nodes, groups, sight()).stream().map(RepairPlannerTest::words).toList());
  }

  static Stream<Arguments> quiet() {
    return Stream.of("1 2 3", "1 2 3 9:surplus", "4 5 6").map(Arguments::of);
  }

  @ParameterizedTest
  @MethodSource("quiet")
  void nothingIsMovedForItsOwnSake(String words) {
    up(1, 2, 3, 4, 5, 6, 9);
    assertEquals(words, next(words));
  }

  @Test
  void stripesThatHaveLostTooMuchKeepNobodyWaiting() {
    up(1, 2, 4);
    lost(3);
    List<PlacementGroup> groups = new ArrayList<>(List.of(group(3, "1 2 3")));
    for (int id = 10; id < 10 + 2 * RepairPlanner.MAX_BACKFILLS_PER_NODE; id++) {
      List<Member> members =
          group(1, id % 2 == 0 ? "3:leaving 4:filling" : "3:leaving 2:filling").members();
      groups.add(new PlacementGroup(id, 1, 1, members).in(id - id % 2));
    }
    assertEquals(
        List.of("1 2 3:leaving 4:filling"),
        RepairPlanner.plan(nodes, groups, sight()).stream().map(RepairPlannerTest::words).toList());
  }

  @Test
  void aReplacementThatFillsUpIsReplacedItself() {
    up(1, 2, 5);
    lost(3);
    nodes.add(
        node(4, "a", true, Node.AdminState.SERVING)
            .withState(true, "h:4", new Node.Space(1L << 40, 0)));
    assertEquals("1 2 3:leaving 4:filling 5:filling", next("1 2 3:leaving 4:filling"));
    assertEquals("1 2 3:leaving 4:leaving 5", next("1 2 3:leaving 4:filling 5"));
  }

  @Test
  void aLargeNodeIsFilledBeforeASmallOne() {
    up(1, 2, 5);
    lost(3);
    nodes.add(
        node(4, "a", true, Node.AdminState.SERVING)
            .withState(true, "h:4", new Node.Space(1L << 37, 1L << 37)));
    assertEquals("1 2 3:leaving 5:filling", next("1 2 3"));
  }

  @Test
  void p6ASiteThatIsBackKeepsItsCopy() {
    up(1, 2, 4);
    nodes.add(node(3, "b", true, Node.AdminState.SERVING));
    List<PlacementGroup> repaired = List.of(group(3, "1 2 3:surplus 4"));
    assertEquals(List.of(), SpreadPlanner.reinstate(nodes, repaired, node -> false));
    assertEquals(repaired, SpreadPlanner.poorlySpreadGroups(nodes, repaired));

    List<PlacementGroup> back = SpreadPlanner.reinstate(nodes, repaired, node -> true);

    assertEquals("1 2 4:moving 3:filling", words(back.getFirst()));
    assertEquals(List.of(), SpreadPlanner.reinstate(nodes, back, node -> true));
    assertEquals("1 2 4:moving 3:filling", next("1 2 4:moving 3:filling"));
    swept = true;
    settled = true;
    assertEquals("1 2 4:surplus 3", next("1 2 4:moving 3:filling"));
    List<PlacementGroup> spread = List.of(group(3, "1 2 4:surplus 3"));
    assertEquals(List.of(), SpreadPlanner.reinstate(nodes, spread, node -> true));
    assertEquals(List.of(), SpreadPlanner.poorlySpreadGroups(nodes, spread));
  }
}
