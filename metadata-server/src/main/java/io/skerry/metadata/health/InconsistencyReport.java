package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Health messages about storage nodes whose chunks differ from the metadata.
final class InconsistencyReport {
  private static final int MAX_ROWS = 10_000;
  private static final int MAX_NAMED = 8;

  /// Maximum number of missing-replica rows scanned for corrupt replicas, and (below) of matches
  /// examined.
  private static final int MAX_MISSING_REPLICAS = 100_000;

  private static final int MAX_REPLICAS = 1_000;

  /// Number of unsuccessful searches after which the operator is asked to intervene.
  private static final int SEARCHES_MANY = 5;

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
    long unreplaced = 0;
    for (StateReader state : groups) {
      for (Inconsistency row : state.scan(Inconsistency.all(), MAX_ROWS)) {
        byNode.computeIfAbsent(row.node(), node -> new ArrayList<>()).add(row);
      }
      unreplaced += withoutGoodCopy(state);
    }
    byNode.forEach((node, found) -> addProblems(name(node), found, problems));
    if (unreplaced > 0) {
      problems.add(
          new HealthProblem(
              "replicas",
              "possible data loss: %d chunk(s) have no known good replica; corrupt replicas are retained"
                  .formatted(unreplaced),
              "the chunks are repaired as soon as a node with a good replica is up",
              "start the storage nodes that are down (skerry node list), or restore the affected files from a backup (skerry fsck --data lists them)"));
    }
    return byNode.values().stream().flatMap(List::stream).filter(Inconsistency::differs).count();
  }

  private String name(int node) {
    return rows.node(node).map(Node::name).orElse("ID " + node);
  }

  private void addProblems(String node, List<Inconsistency> found, List<HealthProblem> problems) {
    List<Inconsistency> differing = found.stream().filter(Inconsistency::differs).toList();
    int kept = found.stream().mapToInt(Inconsistency::kept).sum();
    if (!differing.isEmpty()) {
      boolean many = differing.stream().anyMatch(row -> row.searches() >= SEARCHES_MANY);
      problems.add(
          new HealthProblem(
              "storage node " + node,
              "inconsistent with the metadata in %d placement group(s): %s"
                  .formatted(differing.size(), named(differing)),
              "locating the differences; missing chunks are fetched from other members, and unreferenced chunks are "
                  + (restored() ? "retained" : "deleted"),
              !many || restored()
                  ? ""
                  : "automatic repair has not converged; restart the node, and if that does not help, drain it: skerry node drain "
                      + node));
    }
    List<Inconsistency> unverified =
        found.stream()
            .filter(row -> row.isUnverified() && rows.node(row.node()).filter(Node::up).isPresent())
            .toList();
    if (!unverified.isEmpty()) {
      problems.add(
          new HealthProblem(
              "storage node " + node,
              "replicas are unverified in %d placement group(s), so a loss would go undetected: %s"
                  .formatted(unverified.size(), named(unverified)),
              "verification resumes once the node responds and its backlog of deletes, writes and fetches is small enough",
              "if this persists, check that gc and repair are not paused (skerry job list), check the node's log, and restart clients with long-running writes"));
    }
    if (kept > 0) {
      problems.add(
          new HealthProblem(
              "storage node " + node,
              "has %d unreferenced chunk(s) from another cluster incarnation"
                  .formatted(kept),
              "the chunks are retained",
              restored()
                  ? "verify the restored files, then run: skerry backup finalize-restore"
                  : "if the chunks are not needed, drain the node and rejoin it with an empty data directory"));
    }
  }

  /// Returns whether unreferenced chunks are retained until the operator finalizes a restore.
  private boolean restored() {
    return rows.cluster()
        .filter(cluster -> cluster.older() == ClusterIdentity.Older.KEPT)
        .isPresent();
  }

  private static String named(List<Inconsistency> rows) {
    String names =
        rows.stream()
            .limit(MAX_NAMED)
            .map(row -> "pg/" + row.pg())
            .collect(Collectors.joining(", "));
    return rows.size() > MAX_NAMED ? names + ", ..." : names;
  }

  /// Counts the chunks that are lost or corrupt on one node and present on no other member.
  private static long withoutGoodCopy(StateReader state) {
    return state.scan(MissingReplica.all(), MAX_MISSING_REPLICAS).stream()
        .filter(MissingReplica::replace)
        .limit(MAX_REPLICAS)
        .filter(missingReplica -> state.get(Chunk.key(missingReplica.chunk())).isPresent())
        .filter(missingReplica -> nobodyHas(state, missingReplica))
        .map(MissingReplica::chunk)
        .distinct()
        .count();
  }

  private static boolean nobodyHas(StateReader state, MissingReplica missingReplica) {
    return state
        .get(PlacementGroup.key(missingReplica.pg()))
        .filter(
            group ->
                group.holders().stream()
                    .allMatch(
                        node ->
                            state
                                .get(
                                    MissingReplica.key(
                                        node, missingReplica.pg(), missingReplica.chunk()))
                                .isPresent()))
        .isPresent();
  }
}
