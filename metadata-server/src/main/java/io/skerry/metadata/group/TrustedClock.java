package io.skerry.metadata.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Wall clock for irreversible expiry decisions. A leader with a skewed clock transfers leadership
/// within seconds (ADR 0015) and must not expire anything before then. Not thread-safe.
public final class TrustedClock {
  private static final Duration PROOF = Duration.ofSeconds(30);
  private static final Duration JUMP = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final LongSupplier nanos;
  private long term = -1;
  private Instant instantThen = Instant.EPOCH;
  private long nanosThen;

  /// @param nanos monotonic clock, such as `System.nanoTime()`
  public TrustedClock(InstantSource clock, LongSupplier nanos) {
    this.clock = clock;
    this.nanos = nanos;
  }

  /// Returns the time, or empty unless this server has been leader for 30 seconds without a clock
  /// jump.
  public Optional<Instant> now(long current) {
    Instant instant = clock.instant();
    long nano = nanos.getAsLong();
    Duration passed = Duration.ofNanos(nano - nanosThen);
    Duration off = Duration.between(instantThen, instant).minus(passed).abs();
    if (current != term || off.compareTo(JUMP) > 0) {
      term = current;
      instantThen = instant;
      nanosThen = nano;
      return Optional.empty();
    }
    return passed.compareTo(PROOF) < 0 ? Optional.empty() : Optional.of(instant);
  }
}
