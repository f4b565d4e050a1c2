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

/// Storage nodes that do not hold what the rows say, in words.
final class InconsistencyReport {
  private static final int MAX_ROWS = 10_000;
  private static final int MAX_NAMED = 8;

  /// Debts among which those of damaged copies are looked for, and how many of these are looked at.
  private static final int MAX_MISSING_REPLICAS = 100_000;

  private static final int MAX_REPLICAS = 1_000;

  /// After so many searches without an end a person should know.
  private static final int SEARCHES_MANY = 5;

  private final List<StateReader> groups;
  private final RootGroupSnapshot rows;

  /// @param groups one reader of each data group
  InconsistencyReport(List<StateReader> groups, RootGroupSnapshot rows) {
    this.groups = groups;
    this.rows = rows;
  }

  /// Adds what is wrong.
  ///
  /// @return pairs of a placement group and a node that differ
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
              "copies",
              "data may be lost: of %d chunks no good copy is known, a bad one is kept"
                  .formatted(unreplaced),
              "they are replaced as soon as a node comes that has a good copy",
              "start the storage nodes that are down: skerry node list; or restore the files from"
                  + " a backup: skerry fsck --contents names them"));
    }
    return byNode.values().stream().flatMap(List::stream).filter(Inconsistency::differs).count();
  }

  private String name(int node) {
    return rows.node(node).map(Node::name).orElse("number " + node);
  }

  private void addProblems(String node, List<Inconsistency> found, List<HealthProblem> problems) {
    List<Inconsistency> differing = found.stream().filter(Inconsistency::differs).toList();
    int kept = found.stream().mapToInt(Inconsistency::kept).sum();
    if (!differing.isEmpty()) {
      boolean many = differing.stream().anyMatch(row -> row.searches() >= SEARCHES_MANY);
      problems.add(
          new HealthProblem(
              "storage node " + node,
              "does not hold what it should in %d placement groups: %s"
                  .formatted(differing.size(), named(differing)),
              "what differs is looked for; missing chunks are fetched from other members, and what"
                  + " nothing refers to is "
                  + (restored() ? "kept" : "deleted"),
              !many || restored()
                  ? ""
                  : "it has not ended by itself: restart the node; if that does not help, drain it:"
                      + " skerry node drain "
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
              "its copies are not compared in %d placement groups, so a loss would not show: %s"
                  .formatted(unverified.size(), named(unverified)),
              "it is compared as soon as it answers and not too many of its chunks are being"
                  + " deleted, written or fetched",
              "if it stays so: see that reclaim and repair are not paused (skerry job list), look"
                  + " into the node's log, and restart clients that have been writing for long"));
    }
    if (kept > 0) {
      problems.add(
          new HealthProblem(
              "storage node " + node,
              "has %d chunks that nothing refers to and that are not of this incarnation"
                  .formatted(kept),
              "they are kept",
              restored()
                  ? "skerry backup accept, once you are content with what was restored"
                  : "if they are not needed, drain the node and join it again with an empty"
                      + " folder"));
    }
  }

  /// Whether unknown chunks are kept for a person to decide about.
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

  /// Chunks that a node has lost or holds damaged and that no other full member has.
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
