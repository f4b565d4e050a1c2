package io.skerry.metadata.raft;

import java.util.concurrent.TimeUnit;

/// Decides how long a batch waits for callers that just received a response (ADR 0002). A log entry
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
  static final int MAX_BACKOFF_BATCHES = 63;

  private int initialRequests;
  private int expected;
  private long appliedNanos;
  private long replicationNanos;
  private boolean waited;
  private int backoffBatches;
  private int batchesToSkip;

  /// Records that an entry has been applied.
  ///
  /// @param completed number of client requests in the entry
  /// @param waiting number of requests already in the next batch
  /// @param replicationNanos time since the entry was proposed
  void onApplied(int completed, int waiting, long replicationNanos, long nowNanos) {
    initialRequests = waiting;
    expected = Math.min(MAX_COMMANDS, waiting + completed);
    appliedNanos = nowNanos;
    this.replicationNanos = Math.max(1, replicationNanos);
  }

  /// Returns how long a batch of this size should wait for another request, or 0 to propose it now.
  long timeoutNanos(int requests, long nowNanos) {
    if (requests >= expected || batchesToSkip > 0) {
      return 0;
    }
    long timeout = Math.min(MAX_TIMEOUT_NANOS, 2 * replicationNanos);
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
  void onProposed(int requests, long nowNanos) {
    if (waited) {
      int awaited = expected - initialRequests;
      double unrelated =
          (double) Math.min(initialRequests, awaited)
              * (nowNanos - appliedNanos)
              / replicationNanos;
      boolean productive = 2 * (requests - initialRequests - unrelated) > awaited;
      batchesToSkip = productive ? 0 : backoffBatches;
      backoffBatches =
          productive ? backoffBatches / 2 : Math.min(MAX_BACKOFF_BATCHES, 2 * backoffBatches + 1);
    } else if (batchesToSkip > 0) {
      batchesToSkip--;
    }
    waited = false;
    expected = 0;
  }
}
