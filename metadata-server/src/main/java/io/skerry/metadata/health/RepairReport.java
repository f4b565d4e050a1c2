package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.repair.AwaitedWriters;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.placement.SpreadPlanner;
import io.skerry.metadata.placement.Stripes;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// How far the placement groups are from what they should be, in words.
final class RepairReport {
  /// Groups that are named one by one.
  private static final int MAX_NAMED = 8;

  /// Copies to make are counted up to here.
  private static final int MAX_COUNTED = 100_000;

  private final LocalGroups groups;
  private final RootGroupSnapshot rows;
  private final HeartbeatTracker ledger;

  RepairReport(LocalGroups groups, RootGroupSnapshot rows, HeartbeatTracker ledger) {
    this.groups = groups;
    this.rows = rows;
    this.ledger = ledger;
  }

  /// Whether a node is lost and others have everything that it had: the cluster is well without it.
  boolean replaced(Node node) {
    return ledger.out(node.id()) && !groupsOf(node).isEmpty() && !needs(node);
  }

  /// What is done about a node that is down.
  String doingAbout(Node node) {
    int left = needing(node).size();
    Duration absence = ledger.absence(node.id());
    if (!absence.isZero()) {
      return "it is in maintenance for %d s more; the other members of its placement groups serve"
          .formatted(absence.toSeconds());
    }
    if (!ledger.out(node.id())) {
      return "reads and writes go to the other members of its placement groups; if it stays away"
          + " for %d s, its copies are made on other nodes".formatted(ledger.nodeOut().toSeconds());
    }
    if (left > 0) {
      return "its copies are made on other nodes, where there are any: %d placement groups left"
          .formatted(left);
    }
    return needs(node) ? "it is checked that others have what it had" : "nothing is on it";
  }

  /// What is still to be moved off a node that is drained; empty when nothing is.
  Optional<HealthProblem> drainProblem(Node node) {
    if (node.duty() != Node.Duty.DRAINING || !needs(node)) {
      return Optional.empty();
    }
    List<PlacementGroup> left = needing(node);
    String what =
        "draining, a member of %d placement groups, %d copies still to be made elsewhere"
            .formatted(groupsOf(node).size(), replacements(left));
    HealthProblem problem = drain(node, what, left, this::sound);
    return Optional.of(
        awaited(left)
            .filter(writers -> problem.todo().isEmpty())
            .map(
                writers ->
                    new HealthProblem(
                        problem.subject(),
                        what,
                        problem.doing() + "; " + writers,
                        "if that is too long: have those files closed; or stop the node, and their"
                            + " writes fail"))
            .orElse(problem));
  }

  /// That members which leave or move wait for writers; empty while none does.
  Optional<String> awaited() {
    return awaited(rows.placementGroups());
  }

  private Optional<String> awaited(List<PlacementGroup> of) {
    return RepairState.of(groups.data(), facts -> awaited(of, new AwaitedWriters(facts)));
  }

  private Optional<String> awaited(List<PlacementGroup> of, AwaitedWriters writers) {
    List<PlacementGroup> waiting =
        of.stream().filter(this::mayWait).filter(group -> !writers.in(group).isEmpty()).toList();
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    String who =
        waiting.stream()
            .flatMap(group -> writers.in(group).stream())
            .distinct()
            .limit(MAX_NAMED)
            .collect(Collectors.joining(", "));
    return Optional.of(
        "members that leave %s wait, for a day at most, until open files of %s are committed"
            .formatted(named(waiting), who));
  }

  /// A node that is lost waits for nobody.
  private boolean mayWait(PlacementGroup group) {
    return group.holders().stream()
        .anyMatch(node -> !group.writers().contains(node) && !ledger.out(node));
  }

  /// @param left the groups that the node has not been replaced in
  static HealthProblem drain(
      Node node, String what, List<PlacementGroup> left, IntPredicate sound) {
    String subject = "storage node " + node.name();
    if (left.isEmpty() || left.stream().anyMatch(group -> !group.in(State.FILLING).isEmpty())) {
      return new HealthProblem(subject, what, "its copies are made on other nodes", "");
    }
    if (left.stream().anyMatch(group -> whole(group, sound))) {
      return new HealthProblem(
          subject, what, "it waits until those who took over are up, and writers are through", "");
    }
    return new HealthProblem(
        subject,
        what,
        "it waits for nodes that can take its copies",
        "if it stays so: add a storage node, or make room on the others");
  }

  private static boolean whole(PlacementGroup group, IntPredicate sound) {
    return group.full().stream().filter(sound::test).count() >= group.replicas();
  }

  /// Whether a node is neither lost nor drained.
  boolean sound(int node) {
    return rows.node(node).filter(Node::takesData).isPresent() && !ledger.out(node);
  }

  private long replacements(List<PlacementGroup> of) {
    return RepairState.of(
        groups.data(),
        facts ->
            of.stream()
                .mapToLong(
                    group ->
                        group.in(State.FILLING).stream()
                            .mapToLong(node -> facts.owed(node, group.id(), MAX_COUNTED))
                            .sum())
                .sum());
  }

  /// Whether something on the node has not yet been shown to be elsewhere.
  private boolean needs(Node node) {
    return RepairState.of(groups.data(), facts -> !facts.unneeded(node.id(), groupsOf(node)));
  }

  private List<PlacementGroup> groupsOf(Node node) {
    return rows.placementGroups().stream()
        .filter(group -> group.member(node.id()).isPresent())
        .toList();
  }

  /// The groups that a node has not been replaced in.
  private List<PlacementGroup> needing(Node node) {
    return groupsOf(node).stream()
        .filter(
            group ->
                group
                    .member(node.id())
                    .filter(member -> member.state() != State.SURPLUS)
                    .isPresent())
        .toList();
  }

  /// Groups in which one more loss would hurt, and groups that are being filled.
  List<HealthProblem> groupProblems() {
    List<HealthProblem> problems = new ArrayList<>();
    List<PlacementGroup> risky =
        rows.placementGroups().stream().filter(group -> group.atRisk(this::up)).toList();
    if (!risky.isEmpty()) {
      problems.add(
          new HealthProblem(
              "placement groups",
              "at risk, at most one full member is up: " + named(risky),
              "they are filled first from what is up",
              "start the storage nodes that are down: skerry node list; files that cannot be read"
                  + " meanwhile: skerry fsck --contents"));
    }
    List<PlacementGroup> filling =
        rows.placementGroups().stream()
            .filter(group -> !group.in(State.FILLING).isEmpty())
            .filter(group -> group.full().size() < group.replicas() && !group.moving())
            .toList();
    if (!filling.isEmpty()) {
      problems.add(
          new HealthProblem(
              "placement groups",
              "%d of %d get new members, %d copies still to be made: %s"
                  .formatted(
                      filling.size(),
                      rows.placementGroups().size(),
                      replacements(filling),
                      named(filling)),
              "the new members fetch from the others",
              ""));
    }
    lacking().ifPresent(problems::add);
    misplaced().ifPresent(problems::add);
    return problems;
  }

  /// Whether there are copies of which none is on a node that is up; one that is being filled has
  /// none.
  boolean anyOutOfReach() {
    return rows.placementGroups().stream()
        .filter(group -> !group.striped() && !group.nodes().isEmpty())
        .anyMatch(
            group ->
                group.nodes().stream()
                    .filter(node -> !group.in(State.FILLING).contains(node))
                    .noneMatch(this::up));
  }

  /// Groups whose member was removed while no node could take its place.
  private Optional<HealthProblem> lacking() {
    List<PlacementGroup> lacking =
        rows.placementGroups().stream()
            .filter(group -> group.sites().anywhere() && group.holders().size() < group.replicas())
            .toList();
    if (lacking.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthProblem(
            "placement groups",
            "%d lack a member, so their contents lack a copy or a fragment: %s"
                .formatted(lacking.size(), named(lacking)),
            "they wait for a storage node that can take it",
            "if it stays so: add a storage node, or make room on the others"));
  }

  /// Groups whose sites have changed, until each site has its copies and no other has any.
  private Optional<HealthProblem> misplaced() {
    List<PlacementGroup> moving = rows.placementGroups().stream().filter(this::misplaced).toList();
    if (moving.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthProblem(
            "placement groups",
            "%d are not yet at the sites that they are bound to, %d copies still to be made: %s"
                .formatted(moving.size(), replacements(moving), named(moving)),
            "copies are made at their sites, and then deleted at others",
            "if it stays so: make room at their sites; start or remove nodes that are down"));
  }

  private boolean misplaced(PlacementGroup group) {
    if (group.sites().anywhere()) {
      return false;
    }
    SiteReplicas members = rows.sitesOf(group.nodes());
    SiteReplicas filled =
        rows.sitesOf(
            group.members().stream()
                .filter(member -> member.state() != State.FILLING)
                .map(PlacementGroup.Member::node)
                .toList());
    return !members.names().stream().allMatch(group.sites()::allows)
        || !filled.covers(group.sites());
  }

  private boolean up(int node) {
    return rows.node(node).filter(Node::up).isPresent();
  }

  /// That data moves to even out nodes, and why; empty while none does.
  Optional<String> movement() {
    List<PlacementGroup> moving =
        rows.placementGroups().stream().filter(PlacementGroup::moving).toList();
    if (moving.isEmpty()) {
      return Optional.empty();
    }
    LongSummaryStatistics used =
        rows.nodes().stream()
            .filter(node -> node.takesData() && node.up())
            .map(node -> ledger.space(node.id()).orElse(node.space()))
            .mapToLong(Node.Space::usedPercent)
            .summaryStatistics();
    return Optional.of(
        ("data moves to emptier storage nodes (they are from %d %% to %d %% full), or to more sites"
                + " and racks: %d of %d placement groups, %d copies still to be made")
            .formatted(
                used.getMin(),
                used.getMax(),
                moving.size(),
                rows.placementGroups().size(),
                replacements(moving)));
  }

  /// That groups or stripes could be spread further; empty while none could.
  static List<String> crowding(RootGroupSnapshot rows) {
    List<PlacementGroup> crowded = SpreadPlanner.crowdedOf(rows.nodes(), rows.placementGroups());
    List<PlacementGroup> replicas = crowded.stream().filter(group -> !group.striped()).toList();
    List<PlacementGroup> shards = crowded.stream().filter(PlacementGroup::striped).toList();
    List<String> lines = new ArrayList<>();
    if (!replicas.isEmpty()) {
      lines.add(
          ("%d placement groups lie at fewer sites or in fewer racks than they could, until"
                  + " balancing finds room for them: %s")
              .formatted(replicas.size(), named(replicas)));
    }
    if (!shards.isEmpty()) {
      lines.add(
          ("%d stripes have more fragments at one site or in one rack than they need to, until"
                  + " balancing finds room for them: %s")
              .formatted(Stripes.of(shards).size(), named(shards)));
    }
    return lines;
  }

  /// Whether a copy is owed only because it moves.
  boolean moves(MissingReplica missingReplica) {
    return rows.placementGroup(missingReplica.pg())
        .filter(PlacementGroup::moving)
        .filter(group -> group.in(State.FILLING).contains(missingReplica.node()))
        .isPresent();
  }

  private static String named(List<PlacementGroup> groups) {
    String names =
        groups.stream()
            .limit(MAX_NAMED)
            .map(group -> "pg/" + group.id())
            .collect(Collectors.joining(", "));
    return groups.size() > MAX_NAMED ? names + ", ..." : names;
  }
}
