package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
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
/// gives up a replica until all sites have theirs (ADR 0078).
///
/// This class never deletes a replica. The sweep checks surplus replicas chunk by chunk.
public final class RepairPlanner {
  /// Maximum number of groups changed per plan.
  static final int MAX_CHANGES = 64;

  /// Maximum number of concurrent backfills per node. Doubled for groups at risk.
  static final int MAX_FILLING_PER_NODE = 8;

  private final Sight sight;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, Integer> filling = new TreeMap<>();
  private final Stripes stripes;
  private final BackfillTargets targets;

  /// Leader state that is not part of the cluster map.
  ///
  /// @param out whether a node has exceeded the node-out timeout
  /// @param swept whether a backfilling or surplus member has no work left
  /// @param settled whether a group has been unchanged long enough for earlier writes to finish
  /// @param blockedByWriters whether a writer is known to still need the leaving members
  public record Sight(
      IntPredicate out,
      BiPredicate<PlacementGroup, Member> swept,
      Predicate<PlacementGroup> settled,
      Predicate<PlacementGroup> awaited) {
    /// Creates inputs in which no writer blocks a group.
    public Sight(
        IntPredicate out,
        BiPredicate<PlacementGroup, Member> swept,
        Predicate<PlacementGroup> settled) {
      this(out, swept, settled, group -> false);
    }
  }

  private RepairPlanner(List<Node> known, List<PlacementGroup> groups, Sight sight) {
    this.sight = sight;
    this.stripes = new Stripes(groups);
    known.forEach(node -> nodes.put(node.id(), node));
    this.targets =
        new BackfillTargets(known.stream().filter(node -> soundAndUp(node.id())).toList(), groups);
    Map<Integer, Integer> lostOfStripe = new TreeMap<>();
    for (PlacementGroup group : groups) {
      if (group.striped() && !hasSource(group)) {
        lostOfStripe.merge(group.stripe(), 1, Integer::sum);
      }
    }
    for (PlacementGroup group : groups) {
      // Without a complete source, a lost chunk can stall a backfill forever, so such groups must
      // not occupy backfill slots. Every erasure scheme can rebuild a single lost shard.
      boolean fillable =
          hasSource(group)
              || (group.striped() && lostOfStripe.getOrDefault(group.stripe(), 0) == 1);
      boolean onlyMoves = group.moving() && group.in(State.FILLING).size() == 1;
      if (fillable && !onlyMoves) { // rebalance moves do not occupy slots either
        group.in(State.FILLING).forEach(node -> filling.merge(node, 1, Integer::sum));
      }
    }
  }

  private boolean hasSource(PlacementGroup group) {
    return group.members().stream()
        .anyMatch(member -> member.state() != State.FILLING && !sight.out().test(member.node()));
  }

  /// Returns the new memberships of the groups that need a change, those with the fewest live full
  /// members first. Empty if nothing can be done.
  public static List<PlacementGroup> plan(
      List<Node> nodes, List<PlacementGroup> groups, Sight sight) {
    return plan(nodes, groups, sight, MAX_CHANGES);
  }

  static List<PlacementGroup> plan(
      List<Node> nodes, List<PlacementGroup> groups, Sight sight, int maxChanges) {
    RepairPlanner planner = new RepairPlanner(nodes, groups, sight);
    List<PlacementGroup> changed = new ArrayList<>();
    for (PlacementGroup group : planner.mostUrgentFirst(restless(nodes, groups, sight.out()))) {
      planner.next(group).ifPresent(changed::add);
      if (changed.size() == maxChanges) {
        break;
      }
    }
    return changed;
  }

  /// Cheap precheck: returns whether every group consists of exactly the required full members, all
  /// in service, so that planning would change nothing.
  public static boolean atRest(List<Node> nodes, List<PlacementGroup> groups, IntPredicate out) {
    return restless(nodes, groups, out).findAny().isEmpty();
  }

  private static Stream<PlacementGroup> restless(
      List<Node> nodes, List<PlacementGroup> groups, IntPredicate out) {
    Map<Integer, String> sound = new TreeMap<>();
    for (Node node : nodes) {
      if (node.takesData() && !out.test(node.id())) {
        sound.put(node.id(), node.place().site());
      }
    }
    return groups.stream()
        .filter(
            group ->
                group.members().size() != group.replicas()
                    || group.full().stream().filter(sound::containsKey).count() != group.replicas()
                    || !group.inPlace(node -> sound.getOrDefault(node, "")));
  }

  private List<PlacementGroup> mostUrgentFirst(Stream<PlacementGroup> groups) {
    return groups
        .sorted(
            Comparator.<PlacementGroup>comparingLong(
                    group -> group.full().stream().filter(this::soundAndUp).count())
                .thenComparingInt(PlacementGroup::id))
        .toList();
  }

  private Optional<PlacementGroup> next(PlacementGroup group) {
    List<Member> members = new ArrayList<>(group.members());
    if (group.sites().anywhere()) {
      new Draft(group, members, group.replicas(), node -> true).advance();
    } else {
      advanceSites(group, members);
    }
    return members.equals(group.members()) ? Optional.empty() : Optional.of(group.changed(members));
  }

  private void advanceSites(PlacementGroup group, List<Member> members) {
    SiteReplicas wanted = group.sites();
    SiteReplicas there =
        new SiteReplicas(group.full().stream().filter(this::soundAndUp).map(this::site).toList());
    boolean arrived = there.covers(wanted);
    SiteReplicas kept =
        new SiteReplicas(group.full().stream().filter(this::sound).map(this::site).toList());
    for (String site : wanted.names()) {
      // Do not shrink a site while one of its members is down: that member might be the one kept.
      int replicas =
          arrived && kept.at(site) == there.at(site)
              ? wanted.at(site)
              : Math.max(wanted.at(site), kept.at(site));
      new Draft(group, members, replicas, node -> site(node).equals(site)).advance();
    }
    if (arrived) {
      new Draft(group, members, 0, node -> !wanted.allows(site(node))).advance();
    }
  }

  private String site(int node) {
    return Optional.ofNullable(nodes.get(node)).map(it -> it.place().site()).orElse("");
  }

  private boolean sound(int node) {
    return Optional.ofNullable(nodes.get(node)).filter(Node::takesData).isPresent()
        && !sight.out().test(node);
  }

  private boolean soundAndUp(int node) {
    return sound(node) && up(node);
  }

  private boolean up(int node) {
    return Optional.ofNullable(nodes.get(node)).filter(Node::up).isPresent();
  }

  private boolean full(int node) {
    return Optional.ofNullable(nodes.get(node)).filter(it -> it.space().full()).isPresent();
  }

  /// Working copy of one group's membership.
  private final class Draft {
    private final PlacementGroup group;
    private final List<Member> members;
    private final int replicas;
    private final IntPredicate here;

    /// @param members all members of the group; modified in place
    /// @param replicas required number of replicas on the nodes in scope
    /// @param inScope selects the nodes that this draft covers
    Draft(PlacementGroup group, List<Member> members, int replicas, IntPredicate here) {
      this.group = group;
      this.members = members;
      this.replicas = replicas;
      this.here = here;
    }

    void advance() {
      forget();
      promote();
      takeBack();
      add();
      leave();
      retire();
    }

    private Stream<Member> own() {
      return members.stream().filter(member -> here.test(member.node()));
    }

    private void turn(Member member, State state) {
      members.set(members.indexOf(member), new Member(member.node(), state, group.epoch() + 1));
    }

    private List<Member> in(State state) {
      return own().filter(member -> member.state() == state).toList();
    }

    private List<Member> soundIn(State state) {
      return in(state).stream().filter(member -> sound(member.node())).toList();
    }

    /// Returns whether enough full members are in service.
    private boolean whole() {
      return soundIn(State.FULL).size() >= replicas;
    }

    /// Skips nodes that are down, which cannot have deleted their chunks.
    void forget() {
      for (Member member : in(State.SURPLUS)) {
        if (up(member.node()) && sight.swept().test(group, member)) {
          members.remove(member);
        }
      }
    }

    void promote() {
      for (Member member : soundIn(State.FILLING)) {
        if (sight.swept().test(group, member)) {
          turn(member, State.FULL);
        }
      }
    }

    void takeBack() {
      if (whole()) {
        return;
      }
      for (Member member : own().filter(member -> !member.writes()).toList()) {
        Optional<Node> node = Optional.ofNullable(nodes.get(member.node()));
        boolean wanted = !group.moving() || missing() > 0;
        if (wanted
            && !stripes.others(group).contains(member.node())
            && !outOfRoom(member)
            && soundAndUp(member.node())
            && node.filter(busy().negate()).isPresent()) {
          turn(member, State.FILLING);
          stripes.join(group, member.node());
          filling.merge(member.node(), 1, Integer::sum);
        }
      }
    }

    private int missing() {
      long coming = soundIn(State.FILLING).stream().filter(this::counts).count();
      return replicas - soundIn(State.FULL).size() - (int) coming;
    }

    /// A member whose disk filled up during backfill does not count toward the replicas.
    private boolean counts(Member member) {
      return member.writes()
          && (member.state() == State.FULL || group.moving() || !full(member.node()));
    }

    void add() {
      int missing = missing();
      for (int i = 0; i < missing; i++) {
        Optional<Node> best = best();
        if (best.isEmpty()) {
          return;
        }
        int node = best.get().id();
        members.add(new Member(node, State.FILLING, group.epoch() + 1));
        stripes.join(group, node);
        targets.joined(best.get());
        filling.merge(node, 1, Integer::sum);
      }
    }

    /// Returns the best backfill target, or empty if it is busy. The group then waits, because a
    /// worse placement would be permanent.
    private Optional<Node> best() {
      SortedSet<Integer> others = stripes.others(group);
      List<Node> staying =
          Stream.concat(members.stream().filter(this::counts).map(Member::node), others.stream())
              .filter(RepairPlanner.this::sound)
              .flatMap(node -> Optional.ofNullable(nodes.get(node)).stream())
              .toList();
      Predicate<Node> busy = busy();
      others.addAll(group.nodes());
      members.forEach(member -> others.add(member.node()));
      return targets
          .best(staying, node -> here.test(node) && !others.contains(node), busy)
          .filter(busy.negate());
    }

    private Predicate<Node> busy() {
      int times = group.atRisk(RepairPlanner.this::up) ? 2 : 1;
      return node -> filling.getOrDefault(node.id(), 0) >= times * MAX_FILLING_PER_NODE;
    }

    /// Marks replaced members as leaving, so that they receive no new chunks.
    void leave() {
      in(State.FILLING).stream()
          .filter(member -> whole() || !sound(member.node()) || outOfRoom(member))
          .forEach(member -> turn(member, State.LEAVING));
      List<Member> full = new ArrayList<>(in(State.FULL));
      int writers = full.size() + in(State.FILLING).size();
      full.sort(this::firstToLeave);
      for (int i = 0; i < Math.min(writers - replicas, full.size()); i++) {
        boolean spare = !sound(full.get(i).node()) || moreThanWhole();
        if (spare) {
          turn(full.get(i), State.LEAVING);
        }
      }
    }

    /// Returns whether an existing member of a moving group has a full disk. Such a member is
    /// neither waited for nor reinstated.
    private boolean outOfRoom(Member member) {
      return group.moving() && group.members().contains(member) && full(member.node());
    }

    private boolean moreThanWhole() {
      return soundIn(State.FULL).size() > replicas;
    }

    /// Orders nodes that are out first, then draining nodes, then the rest; newest first within
    /// each class.
    private int firstToLeave(Member one, Member other) {
      int byRank = Integer.compare(rank(one), rank(other));
      return byRank != 0 ? byRank : Integer.compare(other.since(), one.since());
    }

    private int rank(Member member) {
      return sight.out().test(member.node()) ? 0 : sound(member.node()) ? 2 : 1;
    }

    void retire() {
      List<Member> leaving = new ArrayList<>(in(State.LEAVING));
      leaving.addAll(in(State.MOVING));
      long up = soundIn(State.FULL).stream().filter(m -> soundAndUp(m.node())).count();
      if (leaving.isEmpty() || up < replicas || !sight.settled().test(group)) {
        return;
      }
      boolean awaited = sight.awaited().test(group);
      for (Member member : leaving) {
        // A commit should not count a receipt from a node that is out.
        boolean needed = awaited && !sight.out().test(member.node());
        // A member that starts leaving in this plan may still have writes in flight.
        if (member.since() <= group.epoch() && !needed) {
          turn(member, State.SURPLUS);
        }
      }
    }
  }
}
