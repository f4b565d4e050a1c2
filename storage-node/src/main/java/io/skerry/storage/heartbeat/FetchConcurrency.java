package io.skerry.storage.heartbeat;

/// Adaptive limit on concurrent fetches. It keeps a target number of fetches active (using disk or
/// CPU, or queued), in addition to those that only wait for network round trips. Link latency
/// raises the limit and any other delay lowers it (ADR 0121). Uses the window rule of FAST TCP
/// (Jin, Wei and Low, 2004). Not thread-safe.
final class FetchConcurrency {
  private final int atWork;
  private final int max;
  private double width;

  FetchConcurrency(int atWork, int max) {
    this.atWork = Math.min(atWork, max);
    this.max = max;
    this.width = this.atWork;
  }

  int now() {
    return (int) width;
  }

  /// Updates the limit. Over one window of fetches, it grows by the target and shrinks by the
  /// number that were active.
  ///
  /// @param networkNanos the part of the fetch's duration caused by link latency alone
  void ended(long nanos, long lineNanos) {
    double worked = 1 - Math.min(1, (double) lineNanos / Math.max(1, nanos));
    width = Math.clamp(width + atWork / width - worked, atWork, max);
  }

  /// Resets the limit when idle, because the next fetches may use different links.
  void rest() {
    width = atWork;
  }
}
