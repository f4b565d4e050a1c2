package io.skerry.metadata.membership;

import io.skerry.metadata.command.rollback.RecordRollback;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.rollback.PeerHistories;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Records on the root group's leader the rollbacks that replicas and stores reveal (ADR 0055).
public record RollbackMonitor(LocalGroups groups, RootGroupCache rootCache, InstantSource clock) {
  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    GroupReplica root = groups.root();
    for (GroupReplica replica : root.isLeader() ? groups.all() : List.<GroupReplica>of()) {
      for (PeerHistories.Finding finding : replica.rollbackFindings()) {
        String evidence =
            (finding.diverged()
                    ? "server %s has changes that the others lack"
                    : "server %s had lost entries, and was kept from voting until it caught up")
                .formatted(serverName(rootCache.current(), finding));
        record(
            evidence,
            finding.atMillis(),
            finding.diverged() && replica.group() == root.group()
                ? RecordRollback.Loss.UNKNOWN
                : RecordRollback.Loss.NONE);
      }
      long storeMillis = replica.readApplied(view -> view.counter(Counter.Kind.STORE_ROLLBACK, 0));
      if (storeMillis > 0) {
        record(
            "an external store has packs of lost changes",
            storeMillis,
            RecordRollback.Loss.SUPPLIED);
      }
    }
  }

  private void record(String evidence, long provedMillis, RecordRollback.Loss loss)
      throws InterruptedException, ExecutionException, TimeoutException {
    var command = new RecordRollback(clock.millis(), evidence, provedMillis, loss, List.of());
    if (groups.root().readApplied(command::isNew)) {
      ServiceCommands.submit(groups.root(), command);
    }
  }

  /// Returns the name of the server that a finding is about, or else its address.
  public static String serverName(RootGroupSnapshot rows, PeerHistories.Finding finding) {
    return rows.topology().peersIncludingRemoved().stream()
        .filter(peer -> peer.address().equals(finding.address()))
        .map(Peer::name)
        .findFirst()
        .orElse(finding.address());
  }
}
