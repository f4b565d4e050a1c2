package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Expires the trash entries of a group's namespaces. Runs on the leader. Not thread-safe.
public final class TrashExpiry {
  /// Maximum number of steps per run and namespace, so that other work is not starved.
  private static final int MAX_STEPS = 64;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final TrustedClock trustedClock;

  public TrashExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.trustedClock = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader() || trustedClock.now(replica.term()).isEmpty()) {
      return;
    }
    for (Namespace namespace : namespaces()) {
      for (int step = 0; step < MAX_STEPS; step++) {
        Optional<ExpireTrash> due = due(namespace);
        if (due.isEmpty() || ServiceCommands.submit(replica, due.get()).ids().get(0) == 0) {
          break;
        }
      }
    }
  }

  private List<Namespace> namespaces() {
    return replica.readApplied(view -> view.scan(Namespace.all(), Integer.MAX_VALUE));
  }

  private Optional<ExpireTrash> due(Namespace namespace) {
    return replica.readApplied(
        view -> ExpireTrash.nextStep(view, namespace, EpochNanos.now(clock)));
  }
}
