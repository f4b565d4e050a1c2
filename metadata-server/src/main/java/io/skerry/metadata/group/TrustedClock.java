package io.skerry.metadata.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Wall clock for irreversible expiry decisions. A leader with a skewed clock transfers leadership
/// within seconds (ADR 0027) and must not expire anything before then. Not thread-safe.
public final class TrustedClock {
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(30);
  private static final Duration MAX_JUMP = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final LongSupplier nanos;
  private long term = -1;
  private Instant baseInstant = Instant.EPOCH;
  private long baseNanos;

  /// @param nanos monotonic clock, such as `System.nanoTime()`
  public TrustedClock(InstantSource clock, LongSupplier nanos) {
    this.clock = clock;
    this.nanos = nanos;
  }

  /// Returns the time, or empty unless this server has been leader for 30 seconds without a clock
  /// jump.
  public Optional<Instant> now(long currentTerm) {
    Instant instant = clock.instant();
    long nowNanos = nanos.getAsLong();
    Duration elapsed = Duration.ofNanos(nowNanos - baseNanos);
    Duration drift = Duration.between(baseInstant, instant).minus(elapsed).abs();
    if (currentTerm != term || drift.compareTo(MAX_JUMP) > 0) {
      term = currentTerm;
      baseInstant = instant;
      baseNanos = nowNanos;
      return Optional.empty();
    }
    return elapsed.compareTo(STABLE_PERIOD) < 0 ? Optional.empty() : Optional.of(instant);
  }
}
