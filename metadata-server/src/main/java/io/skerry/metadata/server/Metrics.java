package io.skerry.metadata.server;

import io.skerry.daemon.runtime.MetricTable;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.health.BackupReport;
import io.skerry.metadata.health.CompactionReport;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.maintenance.antientropy.AntiEntropy;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.membership.VoterReconciler;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.CommitLoopMetrics;
import io.skerry.metadata.raft.FeedWaiters;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.admission.AdmissionControl;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.AsyncSiteStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Defines the metrics of a metadata server.
final class Metrics {
  private static final double NANOS_PER_SECOND = 1e9;

  private final ServerMetrics metrics;

  Metrics(
      ServerMetrics metrics,
      LocalGroups groups,
      AntiEntropyGroups antiEntropy,
      CapabilityIssuer capabilities,
      PerGroup<VoterReconciler> voters) {
    this.metrics = metrics;
    groups.addInitializer(replica -> {
      ServerMetrics group = metrics.withLabel("group", Integer.toString(replica.group()));
      bindRaft(replica, group);
      bindVoters(voters.of(replica), group);
      bindCommits(replica, group);
      bindReads(replica, group);
      bindFiles(replica, group);
      bindDelegations(replica.delegations(), group);
      bindFeeds(replica, group);
      bindHistory(replica, group);
      antiEntropy.group(replica.group()).ifPresent(it -> bindAntiEntropy(it, group));
    });

    bindReplication(groups);
    bindDisk(groups.root());
    metrics.counter(
        "skerry_receipts_rejected_total",
        "Chunk write receipts that failed verification at commit.",
        capabilities::receiptsRejected);
  }

  void bindAdmission(AdmissionControl admission) {
    metrics.gauge(
        "skerry_metadata_requests_active", "Requests in progress.", admission::activeCalls);
  }

  void bindHealth(GroupReplica root, HealthCheck health, MetricLabels labels) {
    bindAsyncSites(() -> root.isLeader() ? health.asyncSites() : Map.of(), labels);
    HealthMetrics gauges = new HealthMetrics(root, health);
    new MirrorMetrics(metrics, gauges, labels).bind();
    new StoreMetrics(metrics, gauges).bind();
    metrics.gauge(
        "skerry_health_status",
        "Cluster health: 0 ok, 1 degraded, 2 failed. NaN except on the root group leader.",
        () -> gauges.value(Metrics::severity));
    metrics.gauge(
        "skerry_health_problems",
        "Problems that skerry health reports. NaN except on the root group leader.",
        () -> gauges.value(report -> report.problems().size()));
    metrics.gauge(
        "skerry_backup_last_success_timestamp_seconds",
        "Time of the last backup of any kind, or 0. NaN except on the root group leader.",
        () -> root.isLeader() ? BackupReport.lastSuccessMillis(root) / 1e3 : Double.NaN);
    metrics.gauge(
        "skerry_replicas_missing",
        "Missing replicas that await repair. NaN except on the root group leader.",
        () -> gauges.value(HealthCheck.Report::missingReplicas));
    metrics.gauge(
        "skerry_mass_rewrites",
        "Mass rewrites that skerry health reports. NaN except on the root group leader.",
        () -> gauges.value(report -> report.rewrites().size()));
    metrics.gauge(
        "skerry_sync_jobs_reported",
        "Sync jobs that have reported to the cluster. NaN except on the root group leader.",
        () -> gauges.value(report -> report.syncJobs().total()));
    metrics.gauge(
        "skerry_sync_jobs_overdue",
        "Sync jobs without a recent success. NaN except on the root group leader.",
        () -> gauges.value(report -> report.syncJobs().overdue()));
  }

  private void bindAsyncSites(
      Supplier<Map<String, List<AsyncSiteStatus>>> sites, MetricLabels labels) {
    MetricTable<InNamespace<AsyncSiteStatus>> table =
        metrics.table(
            () -> InNamespace.flatten(sites.get()),
            it -> Map.of("namespace", labels.namespace(it.namespace()), "site", it.value().site()));
    table.gauge(
        "skerry_async_site_backlog_bytes",
        "Data of which an asynchronous site has no replica. Root group leader only.",
        it -> (double) it.value().backlogBytes());
    table.gauge(
        "skerry_async_site_backlog_seconds",
        "Age of the oldest data that an asynchronous site lacks. Root group leader only.",
        it -> (double) it.value().backlogSeconds());
  }

  private void bindReplication(LocalGroups groups) {
    MetricTable<GroupReplica> table =
        metrics.table(groups::all, it -> Map.of("group", Integer.toString(it.group())));
    table.histogram(
        "skerry_raft_commit_duration_seconds",
        "Time from proposing a batch on this server to applying it.",
        it -> it.commitMetrics().replication());
    table.histogram(
        "skerry_raft_log_sync_duration_seconds",
        "Time to write and fsync entries to the local Raft log.",
        GroupReplica::logSyncLatency);
    table.gauge(
        "skerry_raft_voters_reachable",
        "Voters that respond to the leader, including itself. Leader only.",
        it -> it.isLeader() ? it.reachableVoters().size() : Double.NaN);
    table.gauge(
        "skerry_raft_voters_required",
        "Voters that form a quorum.",
        it -> Math.floorDiv(it.voters().size(), 2) + 1);
  }

  private void bindDisk(GroupReplica root) {
    metrics.gauge(
        "skerry_metadata_disk_capacity_bytes",
        "Capacity of the metadata disk.",
        () -> (double) root.diskSpace().capacityBytes());
    metrics.gauge(
        "skerry_metadata_disk_free_bytes",
        "Free space on the metadata disk beyond the reserve. Writes are rejected at 0.",
        () -> (double) root.diskSpace().freeBytes());
  }

  private static double severity(HealthCheck.Report report) {
    return switch (report.status()) {
      case OK -> 0;
      case DEGRADED -> 1;
      case FAILED -> 2;
    };
  }

  private void bindRaft(GroupReplica replica, ServerMetrics group) {
    group.gauge(
        "skerry_raft_is_leader",
        "1 if this server is the leader of the group, otherwise 0.",
        () -> replica.isLeader() ? 1 : 0);
    group.gauge(
        "skerry_raft_applied_index",
        "Index of the last log entry applied on this server.",
        replica::appliedIndex);
    group.gauge("skerry_raft_term", "Current Raft term.", replica::term);
    group.gauge(
        "skerry_raft_voters", "Voting members of the group.", () -> replica.voters().size());
    group.gauge(
        "skerry_raft_learners",
        "Non-voting members of the group.",
        () -> replica.learners().size());
  }

  private void bindVoters(VoterReconciler reconciler, ServerMetrics group) {
    group.gauge(
        "skerry_raft_voter_change_status",
        "Voter change on this leader: 0 none, 1 in progress, 2 overdue.",
        reconciler::changeStatus);
    String name = "skerry_raft_voter_changes_total";
    String help = "Completed voter changes, by result: success or failure.";
    group.withLabel("result", "success").counter(name, help, reconciler::completedChanges);
    group.withLabel("result", "failure").counter(name, help, reconciler::failedChanges);
  }

  private void bindCommits(GroupReplica replica, ServerMetrics group) {
    CommitLoopMetrics commits = replica.commitMetrics();
    group.gauge(
        "skerry_commit_queue_length",
        "Commands waiting for the commit loop.",
        replica::queueLength);
    group.counter("skerry_commit_batches_total", "Batches committed.", commits::batches);
    group.counter("skerry_commit_commands_total", "Commands committed.", commits::commands);
    group.counter("skerry_commit_bytes_total", "Bytes of committed log entries.", commits::bytes);
    group.counter(
        "skerry_commit_queue_wait_seconds_total",
        "Time that the first command of each batch spent in the queue.",
        () -> commits.waitingNanos() / NANOS_PER_SECOND);
    group.counter(
        "skerry_commit_execution_seconds_total",
        "Time spent executing batches.",
        () -> commits.executionNanos() / NANOS_PER_SECOND);
  }

  private void bindReads(GroupReplica replica, ServerMetrics group) {
    String name = "skerry_metadata_reads_total";
    String help =
        "Metadata reads, by mode: lease (leader lease), lease_wait (leader lease, after applying"
            + " committed entries), read_index (confirmed by a quorum) or stale (bounded"
            + " staleness).";
    group.withLabel("mode", "lease").counter(name, help, () -> replica.readCounts().lease());
    group
        .withLabel("mode", "lease_wait")
        .counter(name, help, () -> replica.readCounts().leaseWait());
    group
        .withLabel("mode", "read_index")
        .counter(name, help, () -> replica.readCounts().readIndex());
    group.withLabel("mode", "stale").counter(name, help, () -> replica.readCounts().stale());
  }

  private void bindFiles(GroupReplica replica, ServerMetrics group) {
    group.gauge(
        "skerry_lock_waiters",
        "Clients waiting for a file lock. Leader only.",
        replica.lockWaiters()::count);
    group.gauge(
        "skerry_inline_data_bytes",
        "Encrypted contents of small files stored inline in the metadata.",
        () -> inlineBytes(replica));
    group.gauge(
        "skerry_compaction_pending_ranges",
        "Fragmented file ranges that await compaction, capped at 10,000.",
        () -> CompactionReport.count(replica));
  }

  private void bindHistory(GroupReplica replica, ServerMetrics group) {
    group.gauge(
        "skerry_snapshots",
        "Namespace snapshots.",
        () -> sumOverNamespaces(replica, Counter.Kind.SNAPSHOTS));
    group.gauge(
        "skerry_file_versions",
        "Retained file versions.",
        () -> sumOverNamespaces(replica, Counter.Kind.FILE_VERSIONS));
    group.gauge(
        "skerry_history_bytes",
        "Data that only snapshots and file versions use, before replication.",
        () -> sumOverNamespaces(replica, Counter.Kind.HISTORY_BYTES));
    group.gauge(
        "skerry_history_rows",
        "Metadata rows kept for snapshots and file versions.",
        () -> sumOverNamespaces(replica, Counter.Kind.HISTORY_ROWS));
  }

  private static double sumOverNamespaces(GroupReplica replica, Counter.Kind kind) {
    try (View view = replica.appliedView()) {
      return view.scan(Namespace.all(), Integer.MAX_VALUE).stream()
          .mapToLong(namespace -> view.counter(kind, namespace.id()))
          .sum();
    }
  }

  private void bindFeeds(GroupReplica replica, ServerMetrics group) {
    FeedWaiters waiters = replica.feedWaiters();
    group.gauge(
        "skerry_feed_retained_events",
        "Events retained in the change feeds.",
        () -> feedEvents(replica));
    group.gauge(
        "skerry_feed_readers",
        "Requests that are reading or waiting for change feed events. Leader only.",
        waiters::readers);
    group.gauge(
        "skerry_feed_lag_events",
        "Unread events of the slowest change feed reader in about the last ten seconds.",
        waiters::readerLag);
    group.counter(
        "skerry_feed_cursors_expired_total",
        "Change feed reads rejected because the cursor had expired.",
        waiters::expiredCursors);
  }

  private static double inlineBytes(GroupReplica replica) {
    try (View view = replica.appliedView()) {
      return view.counter(Counter.Kind.INLINE_BYTES, 0);
    }
  }

  private static double feedEvents(GroupReplica replica) {
    try (View view = replica.appliedView()) {
      return view.scan(Namespace.all(), Integer.MAX_VALUE).stream()
          .mapToLong(namespace -> FeedRetention.Bounds.of(view, namespace.id()).size())
          .sum();
    }
  }

  private void bindDelegations(DelegationTable table, ServerMetrics group) {
    group.gauge(
        "skerry_delegation_leases",
        "Clients with a lease to cache metadata.",
        () -> table.counts().leases());
    group.gauge(
        "skerry_delegation_inodes",
        "Delegated inodes, counted once per client.",
        () -> table.counts().delegatedKeys());
    group.counter(
        "skerry_delegation_grants_total", "Delegations granted.", () -> table.counts().granted());
    group.counter(
        "skerry_delegation_recalls_total",
        "Delegation recalls sent to clients.",
        () -> table.counts().recalls());
    group.counter(
        "skerry_delegation_waits_total",
        "Commands that waited for a delegation recall.",
        () -> table.counts().waited());
  }

  private void bindAntiEntropy(AntiEntropy state, ServerMetrics group) {
    group.gauge(
        "skerry_pg_inconsistent",
        "Placement group replicas that differ from the metadata. Leader only.",
        state::inconsistent);
    group.gauge(
        "skerry_pg_unverified",
        "Placement group replicas that are overdue for an anti-entropy check. Leader only.",
        state::unverified);
    group.counter(
        "skerry_anti_entropy_comparisons_total",
        "Storage node digests compared with the metadata.",
        state::compared);
  }
}
