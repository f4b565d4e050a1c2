package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.MovementTracker.Work;
import io.skerry.metadata.maintenance.repair.BlockingWriters;
import io.skerry.metadata.maintenance.repair.RepairBacklog;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.RebalanceBacklog;
import io.skerry.metadata.placement.SpreadPlanner;
import io.skerry.metadata.placement.Stripes;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Health messages about placement groups that are degraded, backfilling, draining or rebalancing.
final class RepairReport {
  /// Maximum number of items listed in one message.
  private static final int MAX_LISTED = 8;

  private final LocalGroups groups;
  private final RootGroupSnapshot snapshot;
  private final HeartbeatTracker heartbeats;

  /// Filled on first use.
  private final Map<Integer, List<PlacementGroup>> groupsByNode = new HashMap<>();

  RepairReport(LocalGroups groups, RootGroupSnapshot snapshot, HeartbeatTracker heartbeats) {
    this.groups = groups;
    this.snapshot = snapshot;
    this.heartbeats = heartbeats;
  }

  /// Returns whether the node is out and all its data has been re-replicated, so that it no longer
  /// affects health.
  boolean isReplaced(Node node) {
    return heartbeats.isOut(node.id()) && !groupsOf(node).isEmpty() && !isStillNeeded(node);
  }

  /// Describes how the cluster is handling a node that is down.
  String automaticActionFor(Node node) {
    int remaining = groupsNeeding(node).size();
    Duration maintenance = heartbeats.remainingMaintenance(node.id());
    if (!maintenance.isZero()) {
      return ("in maintenance for another %d s; the other members of its placement"
              + " groups serve requests")
          .formatted(maintenance.toSeconds());
    }
    if (!heartbeats.isOut(node.id())) {
      return ("reads and writes go to the other members of its placement groups; its"
              + " data is re-replicated after %d s of downtime")
          .formatted(heartbeats.nodeOutTimeout().toSeconds());
    }
    if (remaining > 0) {
      return ("re-replicating its data to other nodes, where available: %d placement"
              + " group(s) remaining")
          .formatted(remaining);
    }
    return isStillNeeded(node)
        ? "verifying that all its data exists on other nodes"
        : "the node holds no data";
  }

  /// Returns the repair, rebalancing and drains in progress.
  List<Work> work() {
    List<Work> work = new ArrayList<>();
    List<Node> draining =
        snapshot.topology().nodes().stream()
            .filter(it -> it.adminState() == Node.AdminState.DRAINING)
            .toList();
    List<PlacementGroup> others =
        groupsWhere(group -> draining.stream().noneMatch(it -> group.holders().contains(it.id())));
    RepairBacklog repair = new RepairBacklog(others, this::isInService);
    if (repair.isBackfilling()) {
      work.add(
          new Work(DataMovement.Kind.REPAIR, "", repair.placementGroups(), false, backlog(others)));
    }
    List<PlacementGroup> moving =
        groupsWhere(PlacementGroup::isRebalancing).stream().map(RepairReport::afterMove).toList();
    if (!moving.isEmpty()) {
      LongSupplier replicas = () -> backlog(moving).getAsLong() + unplannedReplicas();
      work.add(new Work(DataMovement.Kind.REBALANCE, "", moving.size(), false, replicas));
    }
    for (Node node : draining) {
      List<PlacementGroup> left = groupsNeeding(node);
      work.add(
          new Work(
              DataMovement.Kind.DRAIN,
              node.name(),
              left.size(),
              !isStillNeeded(node),
              backlog(left)));
    }
    work.addAll(new DiskHealth(groups, snapshot, heartbeats).work());
    return work;
  }

  /// Omits the moving members, so that the backlog counts the replicas that replace theirs.
  static PlacementGroup afterMove(PlacementGroup group) {
    return group.withMembers(
        group.members().stream().filter(it -> it.state() != State.MOVING).toList());
  }

  private LongSupplier backlog(List<PlacementGroup> placementGroups) {
    RepairBacklog backlog = new RepairBacklog(placementGroups, this::isInService);
    return () -> RepairState.of(groups.data(), backlog::estimateReplicas);
  }

  private long unplannedReplicas() {
    return RepairState.of(
        groups.data(),
        state ->
            RebalanceBacklog.unplannedReplicas(
                snapshot.topology().nodes(),
                snapshot.topology().placementGroups(),
                pg -> state.groups().stream().mapToLong(it -> it.total(pg).chunks()).sum()));
  }

  /// Reports the remaining work for a draining node, if any.
  Optional<HealthProblem> drainProblem(Node node) {
    if (node.adminState() != Node.AdminState.DRAINING || !isStillNeeded(node)) {
      return Optional.empty();
    }
    List<PlacementGroup> remaining = groupsNeeding(node);
    String description =
        "draining: member of %d placement group(s), %d replica(s) left to move"
            .formatted(groupsOf(node).size(), countBackfillReplicas(remaining));
    HealthProblem problem =
        describeDrain(node, description, remaining, this::isInService, handoverWait(remaining));
    return Optional.of(
        describeBlockingWriters(remaining)
            .filter(writers -> problem.operatorAction().isEmpty())
            .map(writers ->
                new HealthProblem(
                    problem.code(),
                    problem.subject(),
                    problem.affected(),
                    description,
                    problem.automaticAction() + "; " + writers.description(),
                    "to finish sooner, close those files, or stop the node (their writes will"
                        + " fail)"))
            .orElse(problem));
  }

  private String handoverWait(List<PlacementGroup> remaining) {
    return RepairState.of(
        groups.data(),
        state ->
            describeHandover(
                remaining, snapshot.topology()::isUp, state, heartbeats.nodeOutTimeout()));
  }

  /// Explains why a node whose replicas have been copied is still a member of these groups.
  static String describeHandover(
      List<PlacementGroup> remaining, IntPredicate up, RepairState state, Duration outTimeout) {
    if (remaining.stream().anyMatch(group -> !group.fullNodes().stream().allMatch(up::test))) {
      return "waiting for the other nodes of its placement groups to be up";
    }
    if (state.hasOlderAllocations(remaining)) {
      return ("waiting for uploads that began before its replicas moved, including those of"
              + " clients that have exited, for up to %d s after the move (nodeOutTimeout)")
          .formatted(outTimeout.toSeconds());
    }
    return "waiting about a minute for writes in flight, unless the repair job is paused";
  }

  /// Describes leaving or moving members that are blocked by open writers, if any.
  Optional<HealthNotice> describeBlockingWriters() {
    return describeBlockingWriters(snapshot.topology().placementGroups());
  }

  private Optional<HealthNotice> describeBlockingWriters(List<PlacementGroup> placementGroups) {
    return RepairState.of(
        groups.data(),
        repairState -> describeBlockingWriters(placementGroups, new BlockingWriters(repairState)));
  }

  private Optional<HealthNotice> describeBlockingWriters(
      List<PlacementGroup> placementGroups, BlockingWriters writers) {
    List<PlacementGroup> waiting =
        placementGroups.stream()
            .filter(this::mayWait)
            .filter(group -> !writers.principalsIn(group).isEmpty())
            .toList();
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    String principals =
        waiting.stream()
            .flatMap(group -> writers.principalsIn(group).stream())
            .distinct()
            .limit(MAX_LISTED)
            .collect(Collectors.joining(", "));
    return Optional.of(
        new HealthNotice(
            NoticeCode.HANDOVER_AWAITS_WRITERS,
            Subject.of(Subject.Kind.PLACEMENT_GROUPS),
            subjects(waiting),
            "members leaving %s are waiting up to one day for open files of %s to be committed"
                .formatted(formatGroups(waiting), principals)));
  }

  /// A node that is out never waits for writers.
  private boolean mayWait(PlacementGroup group) {
    return group.holders().stream()
        .anyMatch(node -> !group.writers().contains(node) && !heartbeats.isOut(node));
  }

  /// @param remaining the placement groups in which the node has not been replaced yet
  static HealthProblem describeDrain(
      Node node,
      String description,
      List<PlacementGroup> remaining,
      IntPredicate inService,
      String handoverWait) {
    BiFunction<String, String, HealthProblem> problem =
        (automaticAction, operatorAction) ->
            new HealthProblem(
                ProblemCode.STORAGE_NODE_DRAINING,
                Subject.storageNode(node.name()),
                subjects(remaining),
                description,
                automaticAction,
                operatorAction);
    if (remaining.isEmpty()) {
      return problem.apply(
          "verifying the new replicas, unless the gc or anti-entropy job is paused", "");
    }
    if (remaining.stream().anyMatch(group -> !group.in(State.BACKFILLING).isEmpty())) {
      return problem.apply("copying its replicas to other nodes", "");
    }
    if (remaining.stream().anyMatch(group -> isFullyReplicated(group, inService))) {
      return problem.apply(handoverWait, "");
    }
    return problem.apply(
        "waiting for nodes that can accept its replicas",
        "if this persists, add a storage node or free space on the others");
  }

  private static boolean isFullyReplicated(PlacementGroup group, IntPredicate inService) {
    return group.fullNodes().stream().filter(inService::test).count() >= group.replicas();
  }

  /// Returns whether the node is neither out nor draining.
  boolean isInService(int node) {
    return snapshot.topology().node(node).filter(Node::acceptsData).isPresent()
        && !heartbeats.isOut(node);
  }

  private long countBackfillReplicas(List<PlacementGroup> placementGroups) {
    return RepairState.of(
        groups.data(), repairState -> repairState.countBackfillReplicas(placementGroups));
  }

  /// Returns whether the node holds data that is not yet confirmed to exist elsewhere.
  private boolean isStillNeeded(Node node) {
    return RepairState.of(
        groups.data(), repairState -> !repairState.isUnneeded(node.id(), groupsOf(node)));
  }

  private List<PlacementGroup> groupsOf(Node node) {
    if (groupsByNode.isEmpty()) {
      for (PlacementGroup group : snapshot.topology().placementGroups()) {
        group
            .nodes()
            .forEach(id -> groupsByNode.computeIfAbsent(id, _ -> new ArrayList<>()).add(group));
      }
    }
    return groupsByNode.getOrDefault(node.id(), List.of());
  }

  private List<PlacementGroup> groupsWhere(Predicate<PlacementGroup> filter) {
    return snapshot.topology().placementGroups().stream().filter(filter).toList();
  }

  /// Returns the placement groups in which the node has not been replaced yet.
  private List<PlacementGroup> groupsNeeding(Node node) {
    return groupsOf(node).stream()
        .filter(group ->
            group.member(node.id()).filter(member -> member.state() != State.SURPLUS).isPresent())
        .toList();
  }

  /// Reports placement groups that are at risk, backfilling, undersized or misplaced.
  List<HealthProblem> groupProblems() {
    List<HealthProblem> problems = new ArrayList<>();
    List<PlacementGroup> atRisk = groupsWhere(group -> group.isAtRisk(snapshot.topology()::isUp));
    if (!atRisk.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.PLACEMENT_AT_RISK,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              subjects(atRisk),
              "at risk, at most one complete replica is available: " + formatGroups(atRisk),
              "these groups are backfilled first, from the members that are up",
              "start the storage nodes that are down: skerry node list; to list unreadable files:"
                  + " skerry fsck --data"));
    }
    List<PlacementGroup> backfilling =
        snapshot.topology().placementGroups().stream()
            .filter(group -> !group.in(State.BACKFILLING).isEmpty())
            .filter(group -> group.fullNodes().size() < group.replicas() && !group.isRebalancing())
            .toList();
    if (!backfilling.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.PLACEMENT_BACKFILLING,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              subjects(backfilling),
              "%d of %d backfilling, %d replica(s) left to copy: %s"
                  .formatted(
                      backfilling.size(),
                      snapshot.topology().placementGroups().size(),
                      countBackfillReplicas(backfilling),
                      formatGroups(backfilling)),
              "the new members are fetching chunks from the existing members",
              ""));
    }
    undersizedProblem().ifPresent(problems::add);
    misplaced().ifPresent(problems::add);
    return problems;
  }

  /// Returns whether any replicated placement group has no live member. Backfilling members do not
  /// count.
  boolean hasUnavailableGroup() {
    return snapshot.topology().placementGroups().stream()
        .filter(group -> !group.isStriped() && !group.nodes().isEmpty())
        .anyMatch(group ->
            group.nodes().stream()
                .filter(node -> !group.in(State.BACKFILLING).contains(node))
                .noneMatch(snapshot.topology()::isUp));
  }

  /// Reports placement groups that lost a member when no replacement was available.
  private Optional<HealthProblem> undersizedProblem() {
    List<PlacementGroup> undersized =
        groupsWhere(
            group -> group.sites().isUnconstrained() && group.holders().size() < group.replicas());
    if (undersized.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthProblem(
            ProblemCode.PLACEMENT_UNDERSIZED,
            Subject.of(Subject.Kind.PLACEMENT_GROUPS),
            subjects(undersized),
            "%d undersized, missing a replica or shard: %s"
                .formatted(undersized.size(), formatGroups(undersized)),
            "waiting for an eligible storage node",
            "if this persists, add a storage node or free space on the others"));
  }

  /// Reports placement groups whose site constraint changed, until their replicas are at exactly
  /// the required sites.
  private Optional<HealthProblem> misplaced() {
    List<PlacementGroup> moving = groupsWhere(this::misplaced);
    if (moving.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthProblem(
            ProblemCode.PLACEMENT_MISPLACED,
            Subject.of(Subject.Kind.PLACEMENT_GROUPS),
            subjects(moving),
            "%d misplaced (site constraint not yet met), %d replica(s) left to copy: %s"
                .formatted(moving.size(), countBackfillReplicas(moving), formatGroups(moving)),
            "copying replicas to the required sites, and deleting the others a few minutes later",
            "if nothing changes for 15 minutes, free space at the required sites, and start or"
                + " remove any nodes that are down"));
  }

  private boolean misplaced(PlacementGroup group) {
    if (group.sites().isUnconstrained()) {
      return false;
    }
    SiteReplicas members = snapshot.topology().sitesOf(group.nodes());
    SiteReplicas filled =
        snapshot
            .topology()
            .sitesOf(
                group.members().stream()
                    .filter(member -> member.state() != State.BACKFILLING)
                    .map(PlacementGroup.Member::node)
                    .toList());
    return !members.names().stream().allMatch(group.sites()::allows)
        || !filled.covers(group.sites());
  }

  /// Describes the rebalancing in progress, if any.
  Optional<HealthNotice> describeRebalance(MovementTracker progress) {
    List<PlacementGroup> moving = groupsWhere(PlacementGroup::isRebalancing);
    if (moving.isEmpty()) {
      return Optional.empty();
    }
    LongSummaryStatistics used =
        snapshot.topology().nodes().stream()
            .filter(node -> node.acceptsData() && node.up())
            .map(node -> heartbeats.space(node.id()).orElse(node.space()))
            .mapToLong(Node.Space::usedPercent)
            .summaryStatistics();
    return Optional.of(
        new HealthNotice(
            NoticeCode.REBALANCING,
            Subject.of(Subject.Kind.PLACEMENT_GROUPS),
            subjects(moving),
            progress.describeRebalance(
                "rebalancing to even out usage (%d%% to %d%%) or spread across sites and racks"
                    .formatted(used.getMin(), used.getMax()))));
  }

  /// Describes placement groups and stripes that could span more failure domains.
  static List<HealthNotice> describePoorSpread(RootGroupSnapshot snapshot) {
    List<PlacementGroup> poorlySpread =
        SpreadPlanner.poorlySpreadGroups(
            snapshot.topology().nodes(), snapshot.topology().placementGroups());
    List<PlacementGroup> replicas =
        poorlySpread.stream().filter(group -> !group.isStriped()).toList();
    List<PlacementGroup> shards = poorlySpread.stream().filter(PlacementGroup::isStriped).toList();
    List<HealthNotice> lines = new ArrayList<>();
    if (!replicas.isEmpty()) {
      lines.add(
          new HealthNotice(
              NoticeCode.REPLICAS_POORLY_SPREAD,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              subjects(replicas),
              ("%d placement group(s) span fewer sites or racks than possible; waiting for"
                      + " rebalancing to find free space: %s")
                  .formatted(replicas.size(), formatGroups(replicas))));
    }
    if (!shards.isEmpty()) {
      lines.add(
          new HealthNotice(
              NoticeCode.SHARDS_POORLY_SPREAD,
              Subject.of(Subject.Kind.PLACEMENT_GROUPS),
              subjects(shards),
              ("%d stripe(s) have more shards in one site or rack than necessary; waiting for"
                      + " rebalancing to find free space: %s")
                  .formatted(Stripes.of(shards).size(), formatGroups(shards))));
    }
    return lines;
  }

  /// Returns whether the replicas are missing only because they are being rebalanced.
  boolean isRebalancing(MemberBacklog backlog) {
    return snapshot
        .topology()
        .placementGroup(backlog.pg())
        .filter(PlacementGroup::isRebalancing)
        .filter(group -> group.in(State.BACKFILLING).contains(backlog.node()))
        .isPresent();
  }

  static List<Subject> subjects(List<PlacementGroup> groups) {
    return groups.stream().map(group -> Subject.placementGroup(group.id())).toList();
  }

  private static String formatGroups(List<PlacementGroup> groups) {
    return formatGroupIds(groups.stream().map(PlacementGroup::id).toList());
  }

  static String formatGroupIds(List<Integer> ids) {
    String names =
        ids.stream().limit(MAX_LISTED).map(id -> "pg/" + id).collect(Collectors.joining(", "));
    return ids.size() > MAX_LISTED ? names + ", ..." : names;
  }
}
