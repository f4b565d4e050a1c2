package io.skerry.metadata.server;

import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.metadata.coordination.delegation.WriteRecalls;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;

/// Defines the metrics of write delegations.
record WriteDelegationMetrics(LocalGroups groups, PerGroup<SessionLeases> leases) {
  void bind(ServerMetrics metrics) {
    groups.addInitializer(
        replica -> bind(replica, metrics.withLabel("group", Integer.toString(replica.group()))));
  }

  private void bind(GroupReplica replica, ServerMetrics group) {
    WriteRecalls recalls = leases.of(replica).writeRecalls(replica.term());
    group.gauge(
        "skerry_write_delegations",
        "Write delegations held by write-back mounts; 0 on followers.",
        () -> replica.isLeader() ? replica.readApplied(WriteDelegationMetrics::held) : 0);
    group.counter(
        "skerry_write_delegation_recalls_total",
        "Write delegations recalled because another client accessed their entries.",
        recalls::recalls);
    group.counter(
        "skerry_write_delegation_revocations_total",
        "Write delegations revoked after an unanswered recall. Uncommitted changes were lost.",
        recalls::revocations);
  }

  private static int held(StateReader state) {
    return state.scanAll(WriteDelegations.all()).stream().mapToInt(it -> it.held().size()).sum();
  }
}
