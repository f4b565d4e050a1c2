package io.skerry.metadata.group;

/// Cuts a round through rows short that new rows at its end would keep going for ever, so that the
/// first ones get another turn. Each round may be twice as long as the one before: rows that are
/// merely many are all reached.
public final class RoundLength {
  private static final int STEPS_MIN = 64;

  private long stepsMax = STEPS_MIN;
  private long steps;

  /// Counts a step.
  ///
  /// @return whether the round ends with it
  public synchronized boolean step() {
    if (++steps < stepsMax) {
      return false;
    }
    ended();
    return true;
  }

  /// The round has come to the last row.
  public synchronized void ended() {
    stepsMax = Math.max(STEPS_MIN, 2 * steps);
    steps = 0;
  }
}
