package io.skerry.metadata.raft;

import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.RecallWait;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Holds commands outside the commit loop while conflicting delegations are recalled.
final class ParkedCommands implements AutoCloseable {
  static final int MAX_COMMANDS = 8_192;

  /// A command that keeps conflicting with new delegations is rejected with RETRY after this time.
  static final long TIMEOUT_MILLIS = 4_000;

  private final DelegationTable table;
  private final AtomicInteger parked = new AtomicInteger();
  private final ScheduledThreadPoolExecutor timer;

  ParkedCommands(DelegationTable table, int group) {
    this.table = table;
    this.timer =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("group-" + group + "-parked").factory());
    timer.prestartCoreThread(); // failing to start it later would kill the commit loop
  }

  /// Parks a command. Returns false if too many are parked or the command has timed out.
  ///
  /// @param queuedNanos the command's arrival time, from `System.nanoTime`
  boolean park(RecallWait wait, long queuedNanos, Runnable resume) {
    long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - queuedNanos);
    if (age >= TIMEOUT_MILLIS) {
      return false;
    }
    if (parked.incrementAndGet() > MAX_COMMANDS) {
      parked.decrementAndGet();
      return false;
    }
    table.park(
        wait,
        () -> {
          parked.decrementAndGet();
          resume.run();
        });
    try {
      var _ =
          timer.schedule(
              () -> table.expire(wait),
              table.millisUntil(wait.deadlineNanos()),
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      table.onLeaderStop(); // the replica is closed, so release all waiters
    }
    return true;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    table.onLeaderStop();
  }
}
