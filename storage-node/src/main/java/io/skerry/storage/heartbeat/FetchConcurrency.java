package io.skerry.storage.heartbeat;

/// How many fetches run at a time: so many that a set number are at work, at disks and processors
/// or in a queue, while the rest are on the line. Distance widens it; all other slowness narrows it
/// (ADR 0121). The rule is that of FAST TCP (Jin, Wei and Low, 2004). Not thread-safe.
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

  /// A round of fetches adds as many as should be at work, and takes away as many as were.
  ///
  /// @param lineNanos the part of its time that distance alone explains
  void ended(long nanos, long lineNanos) {
    double worked = 1 - Math.min(1, (double) lineNanos / Math.max(1, nanos));
    width = Math.clamp(width + atWork / width - worked, atWork, max);
  }

  /// Nothing runs: what comes next may come from anywhere.
  void rest() {
    width = atWork;
  }
}
