package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.HealthStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Builds the `/health` response: whether each metadata group has a leader and, on the leader of
/// the root group, the cluster's health. Also decides `/readyz`.
final class StatusPage {
  private final MetadataConfig config;
  private final LocalGroups groups;
  private final HealthCheck health;

  StatusPage(MetadataConfig config, LocalGroups groups, HealthCheck health) {
    this.config = config;
    this.groups = groups;
    this.health = health;
  }

  Map<String, Object> health() {
    Map<String, Object> page = new LinkedHashMap<>();
    List<Map<String, Object>> rows = new ArrayList<>();
    boolean allHaveLeaders = true;
    for (GroupReplica replica : groups.all()) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("group", replica.group());
      row.put("isLeader", replica.isLeader());
      row.put("leader", replica.leaderAddress().orElse(""));
      row.put("appliedIndex", replica.appliedIndex());
      rows.add(row);
      allHaveLeaders &= replica.leaderAddress().isPresent();
    }
    page.put("status", (allHaveLeaders ? clusterStatus() : HealthStatus.FAILED).label());
    page.put("node", config.node());
    page.put("cluster", config.cluster());
    page.put("groups", rows);
    return page;
  }

  /// A server is ready if a linearizable read succeeds in every group, which shows that the group
  /// has a quorum and that this replica has applied all that was committed before the probe.
  Optional<String> unreadyReason() {
    try {
      List<CompletableFuture<Void>> reads =
          groups.all().stream().map(it -> it.linearizableView().thenAccept(View::close)).toList();
      reads.forEach(CompletableFuture::join); // each read has its own timeout
      return Optional.empty();
    } catch (CompletionException | IllegalStateException e) {
      return Optional.of(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    }
  }

  private HealthStatus clusterStatus() {
    return groups.root().isLeader() ? health.report().status() : HealthStatus.OK;
  }
}
