package io.skerry.metadata.leader;

import io.skerry.metadata.raft.GroupReplica;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// How often a background task runs. The server is *quiet* while none of its replicas has applied
/// an entry or changed its role for five seconds. See [PeriodicTaskRunner#onChange].
///
/// @param interval applies unless the server is quiet
/// @param polls whether work can arise on a quiet server, for example because time passes. The task
///   then runs at its interval, but at most once per second; otherwise every ten seconds.
public record TaskSchedule(Duration interval, BooleanSupplier polls) {
  static final Duration QUIET_AFTER = Duration.ofSeconds(5);
  private static final Duration MIN_POLL_INTERVAL = Duration.ofSeconds(1);

  /// Covers the events that are not reported as changes, such as the end of a pause.
  private static final Duration SAFETY_INTERVAL = Duration.ofSeconds(10);

  /// For a task that depends on the time or on memory, on any server.
  public static TaskSchedule always(Duration interval) {
    return new TaskSchedule(interval, () -> true);
  }

  /// For a task of a group's leader that depends on the time or on memory.
  public static TaskSchedule whileLeading(GroupReplica replica, Duration interval) {
    return new TaskSchedule(interval, replica::isLeader);
  }

  /// For a task whose work follows from the stored rows, and which commits as it proceeds.
  public static TaskSchedule afterChanges(Duration interval) {
    return new TaskSchedule(interval, () -> false);
  }

  Duration quietInterval() {
    Duration minimum = polls.getAsBoolean() ? MIN_POLL_INTERVAL : SAFETY_INTERVAL;
    return interval.compareTo(minimum) > 0 ? interval : minimum;
  }
}
