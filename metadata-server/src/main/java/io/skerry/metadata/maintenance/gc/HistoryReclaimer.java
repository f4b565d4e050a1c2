package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.gc.ReclaimHistory;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Frees the rows and chunks of deleted snapshots and file versions. Runs on the leader. Not
/// thread-safe.
public final class HistoryReclaimer {
  private final GroupReplica replica;
  private final InstantSource clock;
  private final ThrottledSteps steps;
  private Optional<ReclaimHistory.Start> position = Optional.empty();

  public HistoryReclaimer(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.steps = new ThrottledSteps(replica);
  }

  /// Reclaims until nothing is left or the time limit is reached.
  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    steps.run(this::nextStep);
  }

  private Optional<Command> nextStep(int rows) {
    position = replica.isLeader() ? replica.readApplied(this::nextPosition) : Optional.empty();
    return position.map(start -> new ReclaimHistory(EpochNanos.now(clock), rows, start));
  }

  /// Checks the counters first, because scanning an emptied table skips all its deleted keys.
  private Optional<ReclaimHistory.Start> nextPosition(StateReader view) {
    boolean pending =
        view.scanAll(Counter.of(Counter.Kind.DELETED_RESTORE_POINTS)).stream()
            .anyMatch(row -> row.value() > 0);
    return pending ? ReclaimHistory.Start.next(view, position) : Optional.empty();
  }
}
