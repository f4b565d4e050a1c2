package io.skerry.storage.scrub;

import java.time.Duration;

/// Determines when scrub passes start and how fast they read.
///
/// @param period every chunk is verified at least once per period
/// @param maxBytesPerSecond rate limit, which applies even if the period cannot be met
public record ScrubSchedule(Duration period, long maxBytesPerSecond) {
  /// A pass takes at most one third of the period, and the next one starts after two thirds.
  private static final int PARTS = 3;

  /// A lower rate would not noticeably reduce the load.
  private static final long MIN_BYTES_PER_SECOND = 1 << 20;

  /// Rate multiplier while no client is being served.
  private static final int IDLE_SPEEDUP = 4;

  /// Returns the time until the next pass. A clock that was set back does not postpone it.
  long millisUntilNextPass(long lastStartMillis, long nowMillis) {
    long interval = period.toMillis() / PARTS * (PARTS - 1);
    return nowMillis < lastStartMillis ? 0 : Math.max(0, lastStartMillis + interval - nowMillis);
  }

  /// Returns the read rate for a pass over `storedBytes`.
  ///
  /// @param busy whether clients are being served
  long bytesPerSecond(long storedBytes, boolean busy) {
    long steady =
        Math.max(MIN_BYTES_PER_SECOND, storedBytes / Math.max(1, period.toSeconds() / PARTS));
    return Math.min(maxBytesPerSecond, busy ? steady : IDLE_SPEEDUP * steady);
  }
}
