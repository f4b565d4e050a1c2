package io.skerry.metadata.group;

import java.time.Instant;
import java.time.InstantSource;

/// Reads a wall clock in the unit of command and inode timestamps.
public final class EpochNanos {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private EpochNanos() {}

  /// Returns the nanoseconds since the Unix epoch.
  public static long now(InstantSource clock) {
    Instant now = clock.instant();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }
}
