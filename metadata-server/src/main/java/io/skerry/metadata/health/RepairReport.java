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

/// Health messages about placement groups that are degraded, backfilling, draining or rebalancing.
final class RepairReport {
  /// Maximum number of items listed in one message.
  private static final int MAX_NAMED = 8;

  /// Maximum number of missing replicas counted per member.
  private static final int MAX_COUNTED = 100_000;

  private final LocalGroups groups;
  private final RootGroupSnapshot rows;
  private final HeartbeatTracker ledger;

  RepairReport(LocalGroups groups, RootGroupSnapshot rows, HeartbeatTracker ledger) {
    this.groups = groups;
    this.rows = rows;
    this.ledger = ledger;
  }

  /// Returns whether the node is out and all its data has been re-replicated, so that it no longer
  /// affects health.
  boolean replaced(Node node) {
    return ledger.out(node.id()) && !groupsOf(node).isEmpty() && !needs(node);
  }

  /// Describes how the cluster is handling a node that is down.
  String doingAbout(Node node) {
    int left = needing(node).size();
    Duration absence = ledger.absence(node.id());
    if (!absence.isZero()) {
      return "in maintenance for another %d s; the other members of its placement groups serve requests"
          .formatted(absence.toSeconds());
    }
    if (!ledger.out(node.id())) {
      return "reads and writes go to the other members of its placement groups; its data is re-replicated after %d s of downtime".formatted(ledger.nodeOut().toSeconds());
    }
    if (left > 0) {
      return "re-replicating its data to other nodes, where available: %d placement group(s) remaining"
          .formatted(left);
    }
    return needs(node) ? "verifying that all its data exists on other nodes" : "the node holds no data";
  }

  /// Reports the remaining work for a draining node, if any.
  Optional<HealthProblem> drainProblem(Node node) {
    if (node.duty() != Node.Duty.DRAINING || !needs(node)) {
      return Optional.empty();
    }
    List<PlacementGroup> left = needing(node);
    String what =
        "draining: member of %d placement group(s), %d replica(s) left to move"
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
                        "to finish sooner, close those files, or stop the node (their writes will fail)"))
            .orElse(problem));
  }

  /// Describes leaving or moving members that are blocked by open writers, if any.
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
        "members leaving %s are waiting up to one day for open files of %s to be committed"
            .formatted(named(waiting), who));
  }

  /// A node that is out never waits for writers.
  private boolean mayWait(PlacementGroup group) {
    return group.holders().stream()
        .anyMatch(node -> !group.writers().contains(node) && !ledger.out(node));
  }

  /// @param remaining the placement groups in which the node has not been replaced yet
  static HealthProblem drain(
      Node node, String what, List<PlacementGroup> left, IntPredicate sound) {
    String subject = "storage node " + node.name();
    if (left.isEmpty() || left.stream().anyMatch(group -> !group.in(State.FILLING).isEmpty())) {
      return new HealthProblem(subject, what, "copying its replicas to other nodes", "");
    }
    if (left.stream().anyMatch(group -> whole(group, sound))) {
      return new HealthProblem(
          subject, what, "waiting for the replacement nodes to be up and for open writes to finish", "");
    }
    return new HealthProblem(
        subject,
        what,
        "waiting for nodes that can accept its replicas",
        "if this persists, add a storage node or free space on the others");
  }

  private static boolean whole(PlacementGroup group, IntPredicate sound) {
    return group.full().stream().filter(sound::test).count() >= group.replicas();
  }

  /// Returns whether the node is neither out nor draining.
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

  /// Returns whether the node holds data that is not yet confirmed to exist elsewhere.
  private boolean needs(Node node) {
    return RepairState.of(groups.data(), facts -> !facts.unneeded(node.id(), groupsOf(node)));
  }

  private List<PlacementGroup> groupsOf(Node node) {
    return rows.placementGroups().stream()
        .filter(group -> group.member(node.id()).isPresent())
        .toList();
  }

  /// Returns the placement groups in which the node has not been replaced yet.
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

  /// Reports placement groups that are at risk, backfilling, undersized or misplaced.
  List<HealthProblem> groupProblems() {
    List<HealthProblem> problems = new ArrayList<>();
    List<PlacementGroup> risky =
        rows.placementGroups().stream().filter(group -> group.atRisk(this::up)).toList();
    if (!risky.isEmpty()) {
      problems.add(
          new HealthProblem(
              "placement groups",
              "at risk, at most one complete replica is available: " + named(risky),
              "these groups are backfilled first, from the members that are up",
              "start the storage nodes that are down: skerry node list; to list unreadable files: skerry fsck --data"));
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
              "%d of %d backfilling, %d replica(s) left to copy: %s"
                  .formatted(
                      filling.size(),
                      rows.placementGroups().size(),
                      replacements(filling),
                      named(filling)),
              "the new members are fetching chunks from the existing members",
              ""));
    }
    lacking().ifPresent(problems::add);
    misplaced().ifPresent(problems::add);
    return problems;
  }

  /// Returns whether any replicated placement group has no live member. Backfilling members do not
  /// count.
  boolean anyOutOfReach() {
    return rows.placementGroups().stream()
        .filter(group -> !group.striped() && !group.nodes().isEmpty())
        .anyMatch(
            group ->
                group.nodes().stream()
                    .filter(node -> !group.in(State.FILLING).contains(node))
                    .noneMatch(this::up));
  }

  /// Reports placement groups that lost a member when no replacement was available.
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
            "%d undersized, missing a replica or shard: %s"
                .formatted(lacking.size(), named(lacking)),
            "waiting for an eligible storage node",
            "if this persists, add a storage node or free space on the others"));
  }

  /// Reports placement groups whose site constraint changed, until their replicas are at exactly
  /// the required sites.
  private Optional<HealthProblem> misplaced() {
    List<PlacementGroup> moving = rows.placementGroups().stream().filter(this::misplaced).toList();
    if (moving.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthProblem(
            "placement groups",
            "%d misplaced (site constraint not yet met), %d replica(s) left to copy: %s"
                .formatted(moving.size(), replacements(moving), named(moving)),
            "copying replicas to the required sites, then deleting them from other sites",
            "if this persists, free space at the required sites, and start or remove nodes that are down"));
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

  /// Describes the rebalancing in progress, if any.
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
        ("rebalancing to even out utilization (%d%% to %d%%) or spread across sites and racks: %d of %d placement groups, %d replica(s) left to copy")
            .formatted(
                used.getMin(),
                used.getMax(),
                moving.size(),
                rows.placementGroups().size(),
                replacements(moving)));
  }

  /// Describes placement groups and stripes that could span more failure domains.
  static List<String> crowding(RootGroupSnapshot rows) {
    List<PlacementGroup> crowded = SpreadPlanner.crowdedOf(rows.nodes(), rows.placementGroups());
    List<PlacementGroup> replicas = crowded.stream().filter(group -> !group.striped()).toList();
    List<PlacementGroup> shards = crowded.stream().filter(PlacementGroup::striped).toList();
    List<String> lines = new ArrayList<>();
    if (!replicas.isEmpty()) {
      lines.add(
          ("%d placement group(s) span fewer sites or racks than possible; waiting for rebalancing to find free space: %s")
              .formatted(replicas.size(), named(replicas)));
    }
    if (!shards.isEmpty()) {
      lines.add(
          ("%d stripe(s) have more shards in one site or rack than necessary; waiting for rebalancing to find free space: %s")
              .formatted(Stripes.of(shards).size(), named(shards)));
    }
    return lines;
  }

  /// Returns whether the replica is missing only because it is being rebalanced.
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
