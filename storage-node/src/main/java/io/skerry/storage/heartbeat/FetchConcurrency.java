package io.skerry.storage.heartbeat;

/// Adaptive limit on concurrent fetches. It keeps a target number of fetches active (using disk or
/// CPU, or queued), in addition to those that only wait for network round trips. Link latency
/// raises the limit and any other delay lowers it (ADR 0017). Uses the window rule of FAST TCP
/// (Jin, Wei and Low, 2004). Not thread-safe.
final class FetchConcurrency {
  private final int targetActive;
  private final int max;
  private double window;

  FetchConcurrency(int targetActive, int max) {
    this.targetActive = Math.min(targetActive, max);
    this.max = max;
    this.window = this.targetActive;
  }

  int limit() {
    return (int) window;
  }

  /// Updates the limit. Over one window of fetches, it grows by the target and shrinks by the
  /// number that were active.
  ///
  /// @param networkNanos the part of the fetch's duration caused by link latency alone
  void onCompleted(long nanos, long networkNanos) {
    double activeFraction = 1 - Math.min(1, (double) networkNanos / Math.max(1, nanos));
    window = Math.clamp(window + targetActive / window - activeFraction, targetActive, max);
  }

  /// Resets the limit when idle, because the next fetches may use different links.
  void reset() {
    window = targetActive;
  }
}
