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

/// Decides how placement groups change when nodes are lost, drained, or back.
///
/// A node is *sound* if it takes data and has not been silent for too long. While a group has fewer
/// full or filling members on sound nodes than copies, it gets filling ones, chosen as for new
/// groups; as many members on other nodes leave. A member whose sweep has ended is full. A leaving
/// or surplus member whose node is sound fills again, as long as the group is not whole: it has
/// nearly everything, so it is full first. Once a whole group has been so for a while, what leaves
/// is surplus; what has nothing left is forgotten.
///
/// A member that moves to even out nodes ({@link RebalancePlanner}) goes the same way, but is taken
/// back only when the group needs it: when the one that fills for it, or another, is lost. So is
/// what an earlier move has left surplus.
///
/// Of a group that is bound to sites, the members at each site are planned as a group of their own.
/// When its sites have changed, none gives a copy up before all have theirs (ADR 0078).
///
/// Nothing here gives up a copy: surplus copies are judged chunk by chunk when they are swept.
public final class RepairPlanner {
  /// Groups that one plan changes; the next plan goes on.
  static final int MAX_CHANGES = 64;

  /// Groups for which one node is being filled at the same time; twice as many with those at risk.
  static final int MAX_FILLING_PER_NODE = 8;

  private final Sight sight;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, Integer> filling = new TreeMap<>();
  private final Stripes stripes;
  private final BackfillTargets targets;

  /// What the leader knows besides the map.
  ///
  /// @param out nodes that have been silent for so long that they count as lost
  /// @param swept whether nothing remains to be done for a member that is filling or surplus
  /// @param settled whether a group has been as it is for long enough that writers of the time
  ///   before are through
  /// @param awaited whether a writer is known to need the members that leave all the same
  public record Sight(
      IntPredicate out,
      BiPredicate<PlacementGroup, Member> swept,
      Predicate<PlacementGroup> settled,
      Predicate<PlacementGroup> awaited) {
    /// One in which no writer is awaited.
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
      // Where nobody has everything, a lost chunk may keep members filling for ever: they must not
      // keep other groups waiting. One lost fragment can be made again in every code.
      boolean fillable =
          hasSource(group)
              || (group.striped() && lostOfStripe.getOrDefault(group.stripe(), 0) == 1);
      boolean onlyMoves = group.moving() && group.in(State.FILLING).size() == 1;
      if (fillable && !onlyMoves) { // nor must groups that lack nothing
        group.in(State.FILLING).forEach(node -> filling.merge(node, 1, Integer::sum));
      }
    }
  }

  private boolean hasSource(PlacementGroup group) {
    return group.members().stream()
        .anyMatch(member -> member.state() != State.FILLING && !sight.out().test(member.node()));
  }

  /// The next memberships of groups that are not as they should be, those with fewest full members
  /// that are up first; empty when nothing can be done.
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

  /// Whether every group has full members on sound nodes only, as many as copies, so that a plan
  /// would change nothing: true nearly always, and far cheaper to see.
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
      // A site does not shrink while a member there is down: that might be the one that stays.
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

  /// The membership of one group as it is being changed.
  private final class Draft {
    private final PlacementGroup group;
    private final List<Member> members;
    private final int replicas;
    private final IntPredicate here;

    /// @param members all of the group; changed in place
    /// @param replicas that the nodes here are to have
    /// @param here the nodes that this draft is about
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

    /// Whether enough full members are on sound nodes.
    private boolean whole() {
      return soundIn(State.FULL).size() >= replicas;
    }

    /// A node that is down has nothing deleted.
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

    /// Nobody counts on a member whose disk has filled up before it had everything.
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

    /// The best node to fill. When it has enough to do already the group waits for it: a worse
    /// place would be worse for ever.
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

    /// Members that others stand in for take no more chunks.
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

    /// Whether a member moves and this one, as it was before, can take nothing more: nobody waits
    /// for a node that has filled up meanwhile, nor does one come back that is full itself.
    private boolean outOfRoom(Member member) {
      return group.moving() && group.members().contains(member) && full(member.node());
    }

    private boolean moreThanWhole() {
      return soundIn(State.FULL).size() > replicas;
    }

    /// Lost nodes before those that are drained, before sound ones, the newest of these first.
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
        // What a lost node has confirmed is no copy that a commit should count.
        boolean needed = awaited && !sight.out().test(member.node());
        // One that begins to leave now has writers that are not yet through.
        if (member.since() <= group.epoch() && !needed) {
          turn(member, State.SURPLUS);
        }
      }
    }
  }
}
