package io.skerry.metadata.raft;

import java.util.concurrent.TimeUnit;

/// How long a batch waits for callers who were just answered (ADR 0107). An entry costs as much as
/// a dozen commands, and those who change many names send the next command at once: without waiting
/// the first of them gets an entry of his own, and the others wait for two. Where they do not come
/// back, waiting is tried less and less often. Of the commit loop's thread; times are those of
/// System.nanoTime.
final class Gathering {
  /// So many commands are worth an entry.
  static final int COMMANDS_MAX = 64;

  static final long PATIENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(4);

  /// Of batches that go without waiting after one has waited in vain.
  static final int REST_MAX = 63;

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
    expected = Math.min(COMMANDS_MAX, waiting + answered);
    appliedNanos = nowNanos;
    this.flightNanos = Math.max(1, flightNanos);
  }

  /// Nanoseconds that a batch with so many requests should still wait for the next one; 0 if it
  /// should go.
  long patienceNanos(int requests, long nowNanos) {
    if (requests >= expected || resting > 0) {
      return 0;
    }
    long patience = Math.min(PATIENCE_NANOS_MAX, 2 * flightNanos);
    long left = patience - (nowNanos - appliedNanos);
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
      rest = paid ? rest / 2 : Math.min(REST_MAX, 2 * rest + 1);
    } else if (resting > 0) {
      resting--;
    }
    waited = false;
    expected = 0;
  }
}
