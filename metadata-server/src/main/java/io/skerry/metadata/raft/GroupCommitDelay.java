package io.skerry.metadata.raft;

import java.util.concurrent.TimeUnit;

/// How long a batch waits for callers who were just answered (ADR 0107). An entry costs as much as
/// a dozen commands, and those who change many names send the next command at once: without waiting
/// the first of them gets an entry of his own, and the others wait for two. Where they do not come
/// back, waiting is tried less and less often. Of the commit loop's thread; times are those of
/// System.nanoTime.
final class GroupCommitDelay {
  /// So many commands are worth an entry.
  static final int MAX_COMMANDS = 64;

  static final long MAX_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /// Of batches that go without waiting after one has waited in vain.
  static final int MAX_REST = 63;

  private int present;
  private int expected;
  private long appliedNanos;
  private long flightNanos;
  private boolean waited;
  private int rest;
  private int resting;

  /// An entry has been applied.
  ///
  /// @param answered requests of clients in it
  /// @param waiting requests in the batch behind it so far
  /// @param flightNanos from its proposal until now
  void applied(int answered, int waiting, long flightNanos, long nowNanos) {
    present = waiting;
    expected = Math.min(MAX_COMMANDS, waiting + answered);
    appliedNanos = nowNanos;
    this.flightNanos = Math.max(1, flightNanos);
  }

  /// Nanoseconds that a batch with so many requests should still wait for the next one; 0 if it
  /// should go.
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

  /// The batch goes with so many requests. Waiting has paid if more than half have come back, not
  /// counting others who come all the time, as they did while the last entry was on its way.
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
