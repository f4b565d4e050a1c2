package io.skerry.metadata.raft;

import java.util.concurrent.TimeUnit;

/// Decides how long a batch waits for callers that just received a response (ADR 0107). A log entry
/// costs as much as a dozen commands, and busy clients send their next command immediately. Without
/// a delay, the first one gets an entry of its own and the others wait for two entries. If callers
/// do not return, the delay is skipped with exponential backoff.
///
/// Confined to the commit loop thread. Timestamps come from `System.nanoTime`.
final class GroupCommitDelay {
  /// A batch with this many commands is proposed without delay.
  static final int MAX_COMMANDS = 64;

  static final long MAX_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /// Maximum number of batches that skip the delay after an unproductive wait.
  static final int MAX_REST = 63;

  private int present;
  private int expected;
  private long appliedNanos;
  private long flightNanos;
  private boolean waited;
  private int rest;
  private int resting;

  /// Records that an entry has been applied.
  ///
  /// @param completed number of client requests in the entry
  /// @param waiting number of requests already in the next batch
  /// @param replicationNanos time since the entry was proposed
  void applied(int answered, int waiting, long flightNanos, long nowNanos) {
    present = waiting;
    expected = Math.min(MAX_COMMANDS, waiting + answered);
    appliedNanos = nowNanos;
    this.flightNanos = Math.max(1, flightNanos);
  }

  /// Returns how long a batch of this size should wait for another request, or 0 to propose it now.
  long timeoutNanos(int requests, long nowNanos) {
    if (requests >= expected || resting > 0) {
      return 0;
    }
    long timeout = Math.min(MAX_TIMEOUT_NANOS, 2 * flightNanos);
    long left = timeout - (nowNanos - appliedNanos);
    if (left <= 0) {
      return 0;
    }
    waited = true;
    return left;
  }

  /// Records that the batch is being proposed. The wait was productive if more than half of the
  /// expected callers returned, after subtracting unrelated arrivals at the rate seen during the
  /// last replication.
  void proposed(int requests, long nowNanos) {
    if (waited) {
      int awaited = expected - present;
      double others = (double) Math.min(present, awaited) * (nowNanos - appliedNanos) / flightNanos;
      boolean paid = 2 * (requests - present - others) > awaited;
      resting = paid ? 0 : rest;
      rest = paid ? rest / 2 : Math.min(MAX_REST, 2 * rest + 1);
    } else if (resting > 0) {
      resting--;
    }
    waited = false;
    expected = 0;
  }
}
