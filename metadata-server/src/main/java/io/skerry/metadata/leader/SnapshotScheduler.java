package io.skerry.metadata.leader;

import io.skerry.metadata.command.snapshot.MaintainSnapshots;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Submits [MaintainSnapshots] for the namespaces of a group that this server leads. Not
/// thread-safe.
final class SnapshotScheduler {
  private final GroupReplica replica;
  private final TrustedClock clock;

  SnapshotScheduler(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = new TrustedClock(clock, System::nanoTime);
  }

  void run() throws InterruptedException, ExecutionException, TimeoutException {
    Optional<Instant> now = replica.isLeader() ? clock.now(replica.term()) : Optional.empty();
    if (now.isEmpty()) {
      return;
    }
    long nowNanos = EpochNanos.now(InstantSource.fixed(now.get()));
    List<Namespace> namespaces =
        replica.readApplied(view -> view.scan(Namespace.all(), Integer.MAX_VALUE));
    for (Namespace namespace : namespaces) {
      MaintainSnapshots command = new MaintainSnapshots(nowNanos, namespace.id());
      if (replica.readApplied(view -> command.hasWork(view, namespace))) {
        ServiceCommands.submit(replica, command);
      }
    }
  }
}
