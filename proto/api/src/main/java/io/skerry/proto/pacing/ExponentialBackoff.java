package io.skerry.proto.pacing;

import java.time.Duration;

/// A delay that doubles with each failure, up to a limit. Immutable.
public record ExponentialBackoff(Duration first, Duration max) {
  private static final int MAX_DOUBLINGS = 30;

  public static ExponentialBackoff ofMillis(long first, long max) {
    return new ExponentialBackoff(Duration.ofMillis(first), Duration.ofMillis(max));
  }

  /// Returns the delay after a failure that follows this many others.
  public Duration after(int earlierFailures) {
    Duration doubled =
        first.multipliedBy(1L << Math.max(0, Math.min(earlierFailures, MAX_DOUBLINGS)));
    return doubled.compareTo(max) < 0 ? doubled : max;
  }
}
