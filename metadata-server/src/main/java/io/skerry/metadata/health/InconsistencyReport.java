package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.rules.chunk.SuspectReplicas;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Health messages about storage nodes whose chunks differ from the metadata.
final class InconsistencyReport {
  private static final int MAX_ROWS = 10_000;

  /// Maximum number of missing-replica rows scanned for corrupt replicas, and (below) of matches
  /// examined.
  private static final int MAX_MISSING_REPLICAS = 100_000;

  private static final int MAX_REPLICAS = 1_000;

  /// Number of unsuccessful searches after which the operator is asked to intervene.
  private static final int STUCK_SEARCH_COUNT = 5;

  private final List<StateReader> groups;
  private final RootGroupSnapshot rows;

  /// @param groups one reader per data group
  InconsistencyReport(List<StateReader> groups, RootGroupSnapshot rows) {
    this.groups = groups;
    this.rows = rows;
  }

  /// Appends the problems found.
  ///
  /// @return the number of inconsistent (placement group, node) pairs
  long addProblems(List<HealthProblem> problems) {
    Map<Integer, List<Inconsistency>> byNode = new TreeMap<>();
    Map<Integer, List<MissingReplica>> bySource = new TreeMap<>();
    long unrecoverable = 0;
    for (StateReader state : groups) {
      for (Inconsistency row : state.scan(Inconsistency.all(), MAX_ROWS)) {
        byNode.computeIfAbsent(row.node(), node -> new ArrayList<>()).add(row);
      }
      List<MissingReplica> corrupt = corruptOrRejecting(state);
      unrecoverable += countWithoutGoodReplica(state, corrupt);
      for (MissingReplica row : corrupt) {
        row.rejectedSources()
            .forEach(
                source -> bySource.computeIfAbsent(source, node -> new ArrayList<>()).add(row));
      }
    }
    bySource.forEach((source, reports) -> problems.add(rejectedSource(nodeName(source), reports)));
    byNode.forEach(
        (node, inconsistencies) -> addProblems(nodeName(node), inconsistencies, problems));
    if (unrecoverable > 0) {
      problems.add(
          new HealthProblem(
              ProblemCode.NO_GOOD_REPLICA,
              Subject.of(Subject.Kind.REPLICAS),
              ("possible data loss: %d chunk(s) have no known good replica; corrupt"
                      + " replicas are retained")
                  .formatted(unrecoverable),
              "the chunks are repaired as soon as a node with a good replica is up",
              "start the storage nodes that are down (skerry node list), or restore the affected"
                  + " files from a backup (skerry fsck --data lists them)"));
    }
    return byNode.values().stream().flatMap(List::stream).filter(Inconsistency::differs).count();
  }

  private HealthProblem rejectedSource(String node, List<MissingReplica> reports) {
    return new HealthProblem(
        ProblemCode.REPLICAS_REJECTED,
        Subject.storageNode(node),
        reports.stream().map(MissingReplica::pg).distinct().map(Subject::placementGroup).toList(),
        "sent %d chunk(s) that do not match the committed digest, according to %s"
            .formatted(
                reports.stream().map(MissingReplica::chunk).distinct().count(),
                reports.stream()
                    .map(row -> nodeName(row.node()))
                    .distinct()
                    .collect(Collectors.joining(", "))),
        "these replicas are retained but do not count; repair uses other members",
        "if this persists, check these nodes for tampering, and list the affected files: skerry"
            + " fsck --data");
  }

  private String nodeName(int node) {
    return rows.topology().node(node).map(Node::name).orElse("ID " + node);
  }

  private void addProblems(
      String node, List<Inconsistency> inconsistencies, List<HealthProblem> problems) {
    List<Inconsistency> differing =
        inconsistencies.stream().filter(Inconsistency::differs).toList();
    int retained = inconsistencies.stream().mapToInt(Inconsistency::quarantined).sum();
    if (!differing.isEmpty()) {
      boolean stuck = differing.stream().anyMatch(row -> row.searches() >= STUCK_SEARCH_COUNT);
      problems.add(
          new HealthProblem(
              ProblemCode.REPLICAS_INCONSISTENT,
              Subject.storageNode(node),
              subjects(differing),
              "inconsistent with the metadata in %d placement group(s): %s"
                  .formatted(differing.size(), formatGroups(differing)),
              "locating the differences; missing chunks are fetched from other members, and"
                  + " unreferenced chunks are "
                  + (rows.isRestorePending() ? "retained" : "deleted"),
              !stuck || rows.isRestorePending()
                  ? ""
                  : "automatic repair has not converged; restart the node, and if that does not"
                      + " help, drain it: "
                      + ShellCommand.of("skerry node drain %s", node)));
    }
    List<Inconsistency> unverified =
        inconsistencies.stream()
            .filter(row -> row.isUnverified() && rows.topology().isUp(row.node()))
            .toList();
    if (!unverified.isEmpty()) {
      problems.add(
          new HealthProblem(
              ProblemCode.REPLICAS_UNVERIFIED,
              Subject.storageNode(node),
              subjects(unverified),
              "replicas are unverified in %d placement group(s), so a loss would go undetected: %s"
                  .formatted(unverified.size(), formatGroups(unverified)),
              "verification resumes once the node responds and its backlog of deletes, writes and"
                  + " fetches is small enough",
              "if this persists, check that gc and repair are not paused (skerry job list), check"
                  + " the node's log, and restart clients with long-running writes"));
    }
    if (retained > 0) {
      problems.add(foreignChunks(node, retained));
    }
  }

  private HealthProblem foreignChunks(String node, int retained) {
    return new HealthProblem(
        ProblemCode.FOREIGN_CHUNKS,
        Subject.storageNode(node),
        "has %d unreferenced chunk(s) from another cluster incarnation".formatted(retained),
        "the chunks are retained",
        rows.isRestorePending()
            ? "verify the restored files, then run: skerry backup finalize-restore"
            : "if the chunks are not needed, drain the node and rejoin it with an empty data"
                + " directory");
  }

  private static List<Subject> subjects(List<Inconsistency> rows) {
    return rows.stream().map(Inconsistency::pg).distinct().map(Subject::placementGroup).toList();
  }

  private static String formatGroups(List<Inconsistency> rows) {
    return RepairReport.formatGroupIds(rows.stream().map(Inconsistency::pg).toList());
  }

  private static List<MissingReplica> corruptOrRejecting(StateReader state) {
    return state.scanAll(MemberBacklog.all()).stream()
        .filter(backlog -> backlog.corrupt() > 0)
        .flatMap(
            it -> state.scan(MissingReplica.of(it.node(), it.pg()), MAX_MISSING_REPLICAS).stream())
        .limit(MAX_MISSING_REPLICAS)
        .filter(MissingReplica::reportsCorruption)
        .limit(MAX_REPLICAS)
        .toList();
  }

  /// Counts the chunks that are lost or corrupt on one node and present on no other member and in
  /// no external store.
  private static long countWithoutGoodReplica(StateReader state, List<MissingReplica> corrupt) {
    return corrupt.stream()
        .filter(missingReplica ->
            state
                .get(Chunk.key(missingReplica.chunk()))
                .filter(chunk -> chunk.pg() == missingReplica.pg())
                .filter(chunk -> StoredCopies.repairSource(state, chunk).isEmpty())
                .isPresent())
        .filter(missingReplica -> isMissingEverywhere(state, missingReplica))
        .map(MissingReplica::chunk)
        .distinct()
        .count();
  }

  private static boolean isMissingEverywhere(StateReader state, MissingReplica missingReplica) {
    int pg = missingReplica.pg();
    Optional<PlacementGroup> group = state.get(PlacementGroup.key(pg));
    return group.isPresent()
        && SuspectReplicas.of(state, group.get(), missingReplica.chunk())
            .containsAll(group.get().holders());
  }
}
