package io.skerry.metadata.server;

import io.skerry.daemon.runtime.MetricTable;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.util.List;
import java.util.Map;

/// Defines the usage and quota gauges. Only the leader of a namespace's metadata group exports
/// them, so that sums over all servers are correct.
record NamespaceMetrics(LocalGroups groups, RootGroupCache rootCache, MetricLabels labels) {
  void bind(ServerMetrics metrics) {
    MetricTable<Namespace> table =
        metrics.table(this::led, it -> Map.of("namespace", labels.namespace(it.name())));
    table.gauge(
        "skerry_namespace_used_bytes",
        "File data that counts toward the quota, before replication. Leader only.",
        it -> counter(it, Counter.Kind.BYTES_LIVE));
    table.gauge(
        "skerry_namespace_used_inodes",
        "Files, directories and links. Leader only.",
        it -> counter(it, Counter.Kind.INODES_LIVE));
    table.gauge(
        "skerry_namespace_history_bytes",
        "Data that only snapshots and file versions use, before replication. Leader only.",
        it -> counter(it, Counter.Kind.HISTORY_BYTES));
    table.gauge(
        "skerry_namespace_quota_bytes",
        "Limit on file data; absent if unlimited. Leader only.",
        it -> limit(it.quota().bytes()));
    table.gauge(
        "skerry_namespace_quota_inodes",
        "Limit on inodes; absent if unlimited. Leader only.",
        it -> limit(it.quota().inodes()));
  }

  private List<Namespace> led() {
    return rootCache.current().namespaces().stream()
        .filter(it -> groups.group(it.group()).filter(GroupReplica::isLeader).isPresent())
        .toList();
  }

  private double counter(Namespace namespace, Counter.Kind kind) {
    GroupReplica replica = groups.group(namespace.group()).orElseThrow();
    return replica.readApplied(view -> (double) view.counter(kind, namespace.id()));
  }

  private static double limit(long quota) {
    return quota == 0 ? Double.NaN : (double) quota;
  }
}
