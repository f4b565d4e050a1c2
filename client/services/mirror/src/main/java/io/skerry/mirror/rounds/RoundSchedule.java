package io.skerry.mirror.rounds;

import io.skerry.proto.pacing.ExponentialBackoff;

/// Decides when the next round or retry is due. Reads no clock: times are milliseconds since the
/// start of the service. Not thread-safe.
public final class RoundSchedule {
  /// Limits the rate of snapshots under sustained changes.
  private static final long MIN_SPACING = 200;

  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(500, 15_000);
  private static final long NEVER = Long.MAX_VALUE;

  private long startedAt;
  private long retryAt;
  private int failures;

  /// Returns the time until the next round; at most 0 if it is due.
  ///
  /// @param interval the time between rounds; 0 for continuous mirroring
  /// @param changed whether there are changes to copy
  public long delay(long now, long interval, boolean changed) {
    if (!changed && interval > 0) {
      startedAt = now - (now - startedAt) % interval; // skips idle rounds
    }
    long next = changed ? startedAt + Math.max(MIN_SPACING, interval) : NEVER;
    return Math.min(next, retryAt) - now;
  }

  public boolean isBackingOff(long now) {
    return failures > 0 && now < retryAt;
  }

  /// Makes a round due at once.
  public void request() {
    retryAt = 0;
  }

  public void started(long now) {
    startedAt = now;
  }

  public void succeeded() {
    failures = 0;
    retryAt = NEVER;
  }

  public void failed(long now) {
    if (!isBackingOff(now)) {
      retryAt = now + BACKOFF.after(failures++).toMillis();
    }
  }
}
