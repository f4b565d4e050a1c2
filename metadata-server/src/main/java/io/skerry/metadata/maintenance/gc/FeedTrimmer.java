package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.TrimFeed;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Trims a group's change feeds to their retention limits. Runs on the leader. Not thread-safe.
public final class FeedTrimmer {
  /// Rows measured per run: more than a group commits between runs, but under a second of work for
  /// a new leader.
  private static final int MAX_ROWS = 100_000;

  private final GroupReplica replica;
  private final FeedRetention retention;
  private final InstantSource clock;
  private final Map<Integer, FeedSizeTracker> trackers = new HashMap<>();

  public FeedTrimmer(GroupReplica replica, FeedRetention retention, InstantSource clock) {
    this.replica = replica;
    this.retention = retention;
    this.clock = clock;
  }

  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    if (!replica.isLeader()) {
      return;
    }
    for (TrimFeed command : dueTrims()) {
      ServiceCommands.submit(replica, command);
    }
  }

  private List<TrimFeed> dueTrims() {
    long nowNanos = EpochNanos.now(clock);
    List<TrimFeed> due = new ArrayList<>();
    int rowBudget = MAX_ROWS;
    try (View view = replica.appliedView()) {
      for (Namespace namespace : view.scan(Namespace.all(), Integer.MAX_VALUE)) {
        FeedSizeTracker tracker =
            trackers.computeIfAbsent(
                namespace.id(), id -> new FeedSizeTracker(id, retention.maxBytes()));
        rowBudget -= tracker.measure(view, rowBudget);
        long through =
            Math.max(tracker.trimThrough(), retention.trimPosition(view, namespace.id(), nowNanos));
        if (through > FeedRetention.Bounds.of(view, namespace.id()).trimmed()) {
          due.add(new TrimFeed(namespace.id(), through));
        }
      }
    }
    return due;
  }
}
