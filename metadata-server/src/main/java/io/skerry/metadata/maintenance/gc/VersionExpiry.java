package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.ExpireVersions;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.group.TrustedClock;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Deletes the file versions of a group's namespaces that exceed the count, the age or the history
/// limit. Runs on the leader. Not thread-safe.
public final class VersionExpiry {
  /// Maximum number of steps per run and namespace, so that other work is not starved.
  private static final int MAX_STEPS = 32;

  private final GroupReplica replica;
  private final TrustedClock clock;
  private final Map<Integer, VersionExpiryPlanner> planners = new HashMap<>();

  public VersionExpiry(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = new TrustedClock(clock, System::nanoTime);
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      planners.clear();
      return;
    }
    Optional<Instant> now = clock.now(replica.term());
    for (Namespace namespace : replica.readApplied(view -> view.scanAll(Namespace.all()))) {
      VersionExpiryPlanner planner =
          planners.computeIfAbsent(namespace.id(), VersionExpiryPlanner::new);
      for (int step = 0; step < MAX_STEPS; step++) {
        Optional<ExpireVersions> due = replica.readApplied(view -> planner.next(view, now));
        if (due.isEmpty()) {
          break;
        }
        planner.completed(ServiceCommands.submit(replica, due.get()));
      }
    }
  }
}
