package io.skerry.metadata.membership;

import io.skerry.metadata.command.rollback.RecordRollback;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.rollback.RecentRevocations;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.rollback.PeerHistories;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Records on the root group's leader what the replicas have found out about each other (ADR 0055).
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
        var command =
            new RecordRollback(
                clock.millis(), evidence, finding.atMillis(), RecentRevocations.NONE);
        if (root.readApplied(command::isNew)) {
          ServiceCommands.submit(root, command);
        }
      }
    }
  }

  /// Returns the name of the server that a finding is about, or else its address.
  public static String serverName(RootGroupSnapshot rows, PeerHistories.Finding finding) {
    return rows.peersIncludingRemoved().stream()
        .filter(peer -> peer.address().equals(finding.address()))
        .map(Peer::name)
        .findFirst()
        .orElse(finding.address());
  }
}
