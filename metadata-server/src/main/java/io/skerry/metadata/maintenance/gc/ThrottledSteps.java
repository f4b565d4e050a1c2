package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.ReadCounts;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/// Submits the steps of a background deletion, more slowly under client load. Not thread-safe.
final class ThrottledSteps {
  /// A step of this size occupies the commit loop for a few milliseconds.
  private static final int ROWS_PER_STEP = 500;

  /// Step size while clients are active.
  private static final int ROWS_PER_STEP_UNDER_LOAD = 100;

  /// Delay between steps while clients are active, as a multiple of the step duration.
  private static final int DELAY_FACTOR = 9;

  /// Shorter delay used once a backlog has lasted a minute, so that continuous deletes cannot
  /// outpace the purge.
  private static final int BACKLOG_DELAY_FACTOR = 2;

  private static final long BACKLOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Time limit per run, so that slow steps do not starve other tasks.
  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final GroupReplica replica;
  private final Throttle throttle = new Throttle();

  ThrottledSteps(GroupReplica replica) {
    this.replica = replica;
  }

  /// Submits steps until none is left or the time limit is reached.
  ///
  /// @param next returns a step that changes about the given number of rows
  void run(IntFunction<Optional<Command>> next)
      throws InterruptedException, ExecutionException, TimeoutException {
    throttle.begin(calls());
    long started = System.nanoTime();
    while (System.nanoTime() - started < RUN_NANOS) {
      Optional<Command> step =
          next.apply(throttle.isUnderLoad() ? ROWS_PER_STEP_UNDER_LOAD : ROWS_PER_STEP);
      if (step.isEmpty()) {
        throttle.onIdle();
        return;
      }
      long stepStartNanos = System.nanoTime();
      ServiceCommands.submit(replica, step.get());
      long stepNanos = System.nanoTime() - stepStartNanos;
      throttle.step(calls());
      TimeUnit.NANOSECONDS.sleep(throttle.delayNanos(stepNanos, stepStartNanos + stepNanos));
    }
  }

  private long calls() {
    ReadCounts reads = replica.readCounts();
    return replica.commitMetrics().commands() + reads.lease() + reads.leaseWait() + reads.stale();
  }

  /// Slows the purge down under client load, defined as at least one request per two steps.
  static final class Throttle {
    private long initialCalls;
    private int steps;
    private boolean underLoad;
    private OptionalLong busySinceNanos = OptionalLong.empty();

    /// @param calls total number of commands and reads that the group has served
    void begin(long calls) {
      initialCalls = calls;
      steps = 0;
    }

    /// Records a completed step, which may not be included in `calls` yet.
    void step(long calls) {
      steps++;
      underLoad = 2 * (calls - initialCalls - steps) >= steps;
    }

    boolean isUnderLoad() {
      return underLoad;
    }

    /// Returns the delay to apply after a step of the given duration.
    long delayNanos(long stepNanos, long nowNanos) {
      long since = busySinceNanos.orElse(nowNanos);
      busySinceNanos = OptionalLong.of(since);
      long factor = nowNanos - since < BACKLOG_NANOS ? DELAY_FACTOR : BACKLOG_DELAY_FACTOR;
      return underLoad ? Math.min(RUN_NANOS, factor * stepNanos) : 0;
    }

    /// Called when nothing is left to purge.
    void onIdle() {
      busySinceNanos = OptionalLong.empty();
    }
  }
}
