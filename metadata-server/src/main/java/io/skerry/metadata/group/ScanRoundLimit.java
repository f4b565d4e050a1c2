package io.skerry.metadata.group;

/// Cuts a round through rows short that new rows at its end would keep going for ever, so that the
/// first ones get another turn. Each round may be twice as long as the one before: rows that are
/// merely many are all reached.
public final class ScanRoundLimit {
  private static final int MIN_STEPS = 64;

  private long maxSteps = MIN_STEPS;
  private long steps;

  /// Counts a step.
  ///
  /// @return whether the round ends with it
  public synchronized boolean step() {
    if (++steps < maxSteps) {
      return false;
    }
    ended();
    return true;
  }

  /// The round has come to the last row.
  public synchronized void ended() {
    maxSteps = Math.max(MIN_STEPS, 2 * steps);
    steps = 0;
  }
}
