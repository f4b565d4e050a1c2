package io.skerry.metadata.group;

/// Limits the length of a scan round, so that continuously appended rows cannot starve the rows at
/// the start. Each round may be twice as long as the previous one, so a large table is eventually
/// scanned in full.
public final class ScanRoundLimit {
  private static final int MIN_STEPS = 64;

  private long maxSteps = MIN_STEPS;
  private long steps;

  /// Counts one step.
  ///
  /// @return true if the round must end now
  public synchronized boolean step() {
    if (++steps < maxSteps) {
      return false;
    }
    endRound();
    return true;
  }

  /// Ends the round. Called when the scan reaches the last row.
  public synchronized void endRound() {
    maxSteps = Math.max(MIN_STEPS, 2 * steps);
    steps = 0;
  }
}
