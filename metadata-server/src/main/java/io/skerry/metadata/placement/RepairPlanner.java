package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Plans placement group membership changes when nodes fail, drain or return.
///
/// A node is *in service* if it accepts data and is not out. A group with too few full or
/// backfilling members in service gets new backfilling members, chosen as for a new group, and the
/// members they replace become leaving. A backfilling member becomes full when its sweep completes.
/// While the group is degraded, a leaving or surplus member whose node is back in service is
/// reinstated as backfilling; it has most of the data and finishes first. Once a fully replicated
/// group has been stable for a while, leaving members become surplus. Empty surplus members are
/// removed.
///
/// A member moved by {@link RebalancePlanner} follows the same path, but is reinstated only if its
/// replacement or another member is lost. The same applies to surplus members left by earlier
/// moves.
///
/// Under a site constraint, each site is planned separately. When the constraint changes, no site
/// gives up a replica until all sites have theirs (ADR 0018).
///
/// This class never deletes a replica. The sweep checks surplus replicas chunk by chunk.
public final class RepairPlanner {
  /// Maximum number of groups changed per plan.
  static final int MAX_CHANGES = 64;

  /// Maximum number of concurrent backfills per node. Doubled for groups at risk.
  static final int MAX_BACKFILLS_PER_NODE = 8;

  private final Inputs inputs;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, Integer> backfills = new TreeMap<>();
  private final Stripes stripes;
  private final BackfillTargets targets;

  /// Leader state that is not part of the cluster map.
  ///
  /// @param out whether a node has exceeded the node-out timeout
  /// @param swept whether a backfilling or surplus member has no work left
  /// @param settled whether a group has been unchanged long enough for earlier writes to finish
  /// @param blockedByWriters whether a writer is known to still need the leaving members
  public record Inputs(
      IntPredicate out,
      BiPredicate<PlacementGroup, Member> swept,
      Predicate<PlacementGroup> settled,
      Predicate<PlacementGroup> blockedByWriters) {
    /// Creates inputs in which no writer blocks a group.
    public Inputs(
        IntPredicate out,
        BiPredicate<PlacementGroup, Member> swept,
        Predicate<PlacementGroup> settled) {
      this(out, swept, settled, group -> false);
    }
  }

  private RepairPlanner(List<Node> allNodes, List<PlacementGroup> groups, Inputs inputs) {
    this.inputs = inputs;
    this.stripes = new Stripes(groups);
    allNodes.forEach(node -> nodes.put(node.id(), node));
    this.targets =
        new BackfillTargets(
            allNodes.stream().filter(node -> isAvailable(node.id())).toList(), groups);
    Map<Integer, Integer> lostShardsByStripe = new TreeMap<>();
    for (PlacementGroup group : groups) {
      if (group.isStriped() && !hasSource(group)) {
        lostShardsByStripe.merge(group.stripe(), 1, Integer::sum);
      }
    }
    for (PlacementGroup group : groups) {
      // Without a complete source, a lost chunk can stall a backfill forever, so such groups must
      // not occupy backfill slots. Every erasure scheme can rebuild a single lost shard.
      boolean fillable =
          hasSource(group)
              || (group.isStriped() && lostShardsByStripe.getOrDefault(group.stripe(), 0) == 1);
      boolean onlyMoves = group.isRebalancing() && group.in(State.BACKFILLING).size() == 1;
      if (fillable && !onlyMoves) { // rebalance moves do not occupy slots either
        group.in(State.BACKFILLING).forEach(node -> backfills.merge(node, 1, Integer::sum));
      }
    }
  }

  private boolean hasSource(PlacementGroup group) {
    return group.members().stream()
        .anyMatch(
            member -> member.state() != State.BACKFILLING && !inputs.out().test(member.node()));
  }

  /// Returns the new memberships of the groups that need a change, those with the fewest live full
  /// members first. Empty if nothing can be done.
  public static List<PlacementGroup> plan(
      List<Node> nodes, List<PlacementGroup> groups, Inputs inputs) {
    return plan(nodes, groups, inputs, MAX_CHANGES);
  }

  static List<PlacementGroup> plan(
      List<Node> nodes, List<PlacementGroup> groups, Inputs inputs, int maxChanges) {
    RepairPlanner planner = new RepairPlanner(nodes, groups, inputs);
    List<PlacementGroup> changed = new ArrayList<>();
    for (PlacementGroup group :
        planner.mostUrgentFirst(unstableGroups(nodes, groups, inputs.out()))) {
      planner.next(group).ifPresent(changed::add);
      if (changed.size() == maxChanges) {
        break;
      }
    }
    return changed;
  }

  /// Cheap precheck: returns whether every group consists of exactly the required full members, all
  /// in service, so that planning would change nothing.
  public static boolean isStable(List<Node> nodes, List<PlacementGroup> groups, IntPredicate out) {
    return unstableGroups(nodes, groups, out).findAny().isEmpty();
  }

  private static Stream<PlacementGroup> unstableGroups(
      List<Node> nodes, List<PlacementGroup> groups, IntPredicate out) {
    Map<Integer, String> inServiceSites = new TreeMap<>();
    for (Node node : nodes) {
      if (node.acceptsData() && !out.test(node.id())) {
        inServiceSites.put(node.id(), node.location().site());
      }
    }
    return groups.stream()
        .filter(group ->
            group.members().size() != group.replicas()
                || group.fullNodes().stream().filter(inServiceSites::containsKey).count()
                    != group.replicas()
                || !group.satisfiesSiteConstraint(node -> inServiceSites.getOrDefault(node, "")));
  }

  private List<PlacementGroup> mostUrgentFirst(Stream<PlacementGroup> groups) {
    return groups
        .sorted(
            Comparator.<PlacementGroup>comparingLong(
                    group -> group.fullNodes().stream().filter(this::isAvailable).count())
                .thenComparingInt(PlacementGroup::id))
        .toList();
  }

  private Optional<PlacementGroup> next(PlacementGroup group) {
    List<Member> members = new ArrayList<>(group.members());
    if (group.sites().isUnconstrained()) {
      new Draft(group, members, group.replicas(), node -> true).advance();
    } else {
      advanceSites(group, members);
    }
    return members.equals(group.members())
        ? Optional.empty()
        : Optional.of(group.withMembers(members));
  }

  private void advanceSites(PlacementGroup group, List<Member> members) {
    SiteReplicas required = group.sites();
    SiteReplicas available =
        new SiteReplicas(
            group.fullNodes().stream().filter(this::isAvailable).map(this::site).toList());
    boolean satisfied = available.covers(required);
    SiteReplicas inService =
        new SiteReplicas(
            group.fullNodes().stream().filter(this::isInService).map(this::site).toList());
    for (String site : required.names()) {
      // Do not shrink a site while one of its members is down: that member might be the one kept.
      int replicas =
          satisfied && inService.replicasAt(site) == available.replicasAt(site)
              ? required.replicasAt(site)
              : Math.max(required.replicasAt(site), inService.replicasAt(site));
      new Draft(group, members, replicas, node -> site(node).equals(site)).advance();
    }
    if (satisfied) {
      new Draft(group, members, 0, node -> !required.allows(site(node))).advance();
    }
  }

  private String site(int node) {
    return Optional.ofNullable(nodes.get(node)).map(it -> it.location().site()).orElse("");
  }

  private boolean isInService(int node) {
    return Optional.ofNullable(nodes.get(node)).filter(Node::acceptsData).isPresent()
        && !inputs.out().test(node);
  }

  private boolean isAvailable(int node) {
    return isInService(node) && isUp(node);
  }

  private boolean isUp(int node) {
    return Optional.ofNullable(nodes.get(node)).filter(Node::up).isPresent();
  }

  private boolean isDiskFull(int node) {
    return Optional.ofNullable(nodes.get(node)).filter(it -> it.space().isFull()).isPresent();
  }

  /// Working copy of one group's membership.
  private final class Draft {
    private final PlacementGroup group;
    private final List<Member> members;
    private final int replicas;
    private final IntPredicate inScope;

    /// @param members all members of the group; modified in place
    /// @param replicas required number of replicas on the nodes in scope
    /// @param inScope selects the nodes that this draft covers
    Draft(PlacementGroup group, List<Member> members, int replicas, IntPredicate inScope) {
      this.group = group;
      this.members = members;
      this.replicas = replicas;
      this.inScope = inScope;
    }

    void advance() {
      removeEmptySurplus();
      promote();
      reinstate();
      add();
      markLeaving();
      markSurplus();
    }

    private Stream<Member> membersInScope() {
      return members.stream().filter(member -> inScope.test(member.node()));
    }

    private void transition(Member member, State state) {
      members.set(members.indexOf(member), new Member(member.node(), state, group.epoch() + 1));
    }

    private List<Member> inState(State state) {
      return membersInScope().filter(member -> member.state() == state).toList();
    }

    private List<Member> inServiceIn(State state) {
      return inState(state).stream().filter(member -> isInService(member.node())).toList();
    }

    /// Returns whether enough full members are in service.
    private boolean isFullyReplicated() {
      return inServiceIn(State.FULL).size() >= replicas;
    }

    /// Skips nodes that are down, which cannot have deleted their chunks.
    void removeEmptySurplus() {
      for (Member member : inState(State.SURPLUS)) {
        if (isUp(member.node()) && inputs.swept().test(group, member)) {
          members.remove(member);
        }
      }
    }

    void promote() {
      for (Member member : inServiceIn(State.BACKFILLING)) {
        if (inputs.swept().test(group, member)) {
          transition(member, State.FULL);
        }
      }
    }

    void reinstate() {
      if (isFullyReplicated()) {
        return;
      }
      for (Member member : membersInScope().filter(member -> !member.acceptsWrites()).toList()) {
        Optional<Node> node = Optional.ofNullable(nodes.get(member.node()));
        boolean needed = !group.isRebalancing() || missing() > 0;
        if (needed
            && !stripes.siblingNodes(group).contains(member.node())
            && !isOutOfSpace(member)
            && isAvailable(member.node())
            && node.filter(busy().negate()).isPresent()) {
          transition(member, State.BACKFILLING);
          stripes.join(group, member.node());
          backfills.merge(member.node(), 1, Integer::sum);
        }
      }
    }

    private int missing() {
      long backfilling =
          inServiceIn(State.BACKFILLING).stream().filter(this::countsAsReplica).count();
      return replicas - inServiceIn(State.FULL).size() - (int) backfilling;
    }

    /// A member whose disk filled up during backfill does not count toward the replicas.
    private boolean countsAsReplica(Member member) {
      return member.acceptsWrites()
          && (member.state() == State.FULL || group.isRebalancing() || !isDiskFull(member.node()));
    }

    void add() {
      int missing = missing();
      for (int i = 0; i < missing; i++) {
        Optional<Node> best = best();
        if (best.isEmpty()) {
          return;
        }
        int node = best.get().id();
        members.add(new Member(node, State.BACKFILLING, group.epoch() + 1));
        stripes.join(group, node);
        targets.recordAssignment(best.get());
        backfills.merge(node, 1, Integer::sum);
      }
    }

    /// Returns the best backfill target, or empty if it is busy. The group then waits, because a
    /// worse placement would be permanent.
    private Optional<Node> best() {
      SortedSet<Integer> others = stripes.siblingNodes(group);
      List<Node> staying =
          Stream.concat(
                  members.stream().filter(this::countsAsReplica).map(Member::node), others.stream())
              .filter(RepairPlanner.this::isInService)
              .flatMap(node -> Optional.ofNullable(nodes.get(node)).stream())
              .toList();
      Predicate<Node> busy = busy();
      others.addAll(group.nodes());
      members.forEach(member -> others.add(member.node()));
      return targets
          .best(staying, node -> inScope.test(node) && !others.contains(node), busy)
          .filter(busy.negate());
    }

    private Predicate<Node> busy() {
      int factor = group.isAtRisk(RepairPlanner.this::isUp) ? 2 : 1;
      return node -> backfills.getOrDefault(node.id(), 0) >= factor * MAX_BACKFILLS_PER_NODE;
    }

    /// Marks replaced members as leaving, so that they receive no new chunks.
    void markLeaving() {
      inState(State.BACKFILLING).stream()
          .filter(
              member -> isFullyReplicated() || !isInService(member.node()) || isOutOfSpace(member))
          .forEach(member -> transition(member, State.LEAVING));
      List<Member> full = new ArrayList<>(inState(State.FULL));
      int writers = full.size() + inState(State.BACKFILLING).size();
      for (int extra = writers - replicas; extra > 0 && !full.isEmpty(); extra--) {
        Member next = leastNeeded(full);
        full.remove(next);
        if (!isInService(next.node()) || isOverReplicated()) {
          transition(next, State.LEAVING);
        }
      }
    }

    /// Among equally available members, selects one that adds no site or rack, then the newest.
    private Member leastNeeded(List<Member> full) {
      List<Node> all =
          full.stream().flatMap(it -> Optional.ofNullable(nodes.get(it.node())).stream()).toList();
      ToLongFunction<Member> colocated =
          it ->
              Optional.ofNullable(nodes.get(it.node()))
                  .map(node -> Spread.rank(all, node.location()))
                  .orElse(0L);
      return Collections.min(
          full,
          Comparator.comparingInt(this::rank)
              .thenComparing(member -> isUp(member.node()))
              .thenComparing(Comparator.comparingLong(colocated).reversed())
              .thenComparing(Member::since, Comparator.reverseOrder()));
    }

    /// Returns whether an existing member of a moving group has a full disk. Such a member is
    /// neither waited for nor reinstated.
    private boolean isOutOfSpace(Member member) {
      return group.isRebalancing() && group.members().contains(member) && isDiskFull(member.node());
    }

    private boolean isOverReplicated() {
      return inServiceIn(State.FULL).size() > replicas;
    }

    /// Nodes that are out leave first, then draining nodes, then the rest.
    private int rank(Member member) {
      return inputs.out().test(member.node()) ? 0 : isInService(member.node()) ? 2 : 1;
    }

    void markSurplus() {
      List<Member> leaving = new ArrayList<>(inState(State.LEAVING));
      leaving.addAll(inState(State.MOVING));
      long up = inServiceIn(State.FULL).stream().filter(m -> isAvailable(m.node())).count();
      if (leaving.isEmpty() || up < replicas || !inputs.settled().test(group)) {
        return;
      }
      boolean blockedByWriters = inputs.blockedByWriters().test(group);
      for (Member member : leaving) {
        // A commit should not count a receipt from a node that is out.
        boolean needed = blockedByWriters && !inputs.out().test(member.node());
        // A member that starts leaving in this plan may still have writes in flight.
        if (member.since() <= group.epoch() && !needed) {
          transition(member, State.SURPLUS);
        }
      }
    }
  }
}
