package io.skerry.metadata.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;

/// The time of day, for ending what cannot be had again. A leader whose clock is wrong hands
/// leadership to another server within seconds (ADR 0015), and must have ended nothing by then. One
/// thread.
public final class TrustedClock {
  private static final Duration PROOF = Duration.ofSeconds(30);
  private static final Duration JUMP = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final LongSupplier nanos;
  private long term = -1;
  private Instant instantThen = Instant.EPOCH;
  private long nanosThen;

  /// @param nanos as System.nanoTime()
  public TrustedClock(InstantSource clock, LongSupplier nanos) {
    this.clock = clock;
    this.nanos = nanos;
  }

  /// The time, if this server has led for half a minute in which its clock did not jump.
  ///
  /// @param current the term in which it leads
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
