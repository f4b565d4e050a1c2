package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.repair.SiteBacklog;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.List;
import java.util.Optional;

/// Counts the replicas that have yet to be created.
record MissingReplicaReport(LocalGroups groups, RootGroupSnapshot snapshot, long nowMillis) {

  /// Limit per metadata group.
  private static final int MAX_ASYNC_REPLICAS_EXAMINED = 100_000;

  /// Returns the number of missing replicas, without the recent backlog of asynchronous sites.
  /// Neither a backlog, rebalancing nor a relocation is a problem.
  long addProblem(RepairReport repair, List<HealthProblem> problems) {
    long recentMillis = nowMillis - 1_000 * AsyncSiteReport.MAX_BACKLOG_SECONDS;
    long total = 0;
    long count = 0;
    for (GroupReplica replica : groups.data()) {
      try (View view = replica.appliedView()) {
        int budget = MAX_ASYNC_REPLICAS_EXAMINED;
        boolean relocating = !view.scan(Relocation.all(), 1).isEmpty();
        for (MemberBacklog backlog : view.scanAll(MemberBacklog.all())) {
          long missing = backlog.missing();
          List<Chunk> deferred = List.of();
          boolean async = missing > 0 && isAtAsyncSite(backlog.node());
          if (async || (missing > 0 && relocating)) {
            List<MissingReplica> rows =
                view.scan(MissingReplica.of(backlog.node(), backlog.pg()), budget);
            budget -= rows.size();
            List<MissingReplica> needed =
                rows.stream().filter(row -> !relocating || !isInSecondaryGroup(view, row)).toList();
            missing = needed.size() + (async ? 0 : missing - rows.size());
            deferred =
                needed.stream()
                    .flatMap(row -> SiteBacklog.deferredChunk(view, row).stream())
                    .toList();
          }
          total +=
              missing
                  - deferred.stream().filter(it -> it.committedAtMillis() > recentMillis).count();
          count += repair.isRebalancing(backlog) ? 0 : missing - deferred.size();
        }
      }
    }
    if (count > 0) {
      problems.add(
          new HealthProblem(
              ProblemCode.REPLICAS_MISSING,
              Subject.of(Subject.Kind.REPLICAS),
              count + (count == 1 ? " replica is" : " replicas are") + " missing",
              "the assigned nodes fetch missing replicas once they are up",
              ""));
    }
    return total;
  }

  private static boolean isInSecondaryGroup(View view, MissingReplica row) {
    return view.get(Chunk.key(row.chunk())).filter(it -> it.pg() != row.pg()).isPresent();
  }

  private boolean isAtAsyncSite(int node) {
    Optional<Node> row = snapshot.topology().node(node);
    return snapshot.namespaces().stream()
        .anyMatch(it -> row.filter(it.policy()::isAsync).isPresent());
  }
}
