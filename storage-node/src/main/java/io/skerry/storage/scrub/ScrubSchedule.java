package io.skerry.storage.scrub;

import java.time.Duration;

/// How often and how fast chunks are read again: no faster than the schedule asks for.
///
/// @param period in which every chunk is read at least once
/// @param maxBytesPerSecond never more, whatever the schedule asks for
public record ScrubSchedule(Duration period, long maxBytesPerSecond) {
  /// A pass takes a third of the period at most, and the next one begins when two thirds are over.
  private static final int PARTS = 3;

  /// Slower than this saves nobody anything.
  private static final long MIN_BYTES_PER_SECOND = 1 << 20;

  /// While no client is there.
  private static final int TIMES_WHEN_IDLE = 4;

  /// Milliseconds until the next pass begins; a clock that was set back does not put it off.
  long millisToPass(long lastBeganMillis, long nowMillis) {
    long pause = period.toMillis() / PARTS * (PARTS - 1);
    return nowMillis < lastBeganMillis ? 0 : Math.max(0, lastBeganMillis + pause - nowMillis);
  }

  /// Bytes a second for a pass over so much.
  ///
  /// @param busy whether clients are being served
  long bytesPerSecond(long storedBytes, boolean busy) {
    long steady =
        Math.max(MIN_BYTES_PER_SECOND, storedBytes / Math.max(1, period.toSeconds() / PARTS));
    return Math.min(maxBytesPerSecond, busy ? steady : TIMES_WHEN_IDLE * steady);
  }
}
