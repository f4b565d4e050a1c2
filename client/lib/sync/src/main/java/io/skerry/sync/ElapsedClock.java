package io.skerry.sync;

import java.util.function.LongSupplier;

/// Measures milliseconds since its creation, including system suspend, during which only the wall
/// clock advances. Never decreases. Not thread-safe.
final class ElapsedClock implements LongSupplier {
  private static final long TOLERANCE_MILLIS = 1_000;

  private final LongSupplier monotonicMillis;
  private final LongSupplier wallMillis;
  private long monotonic;
  private long wall;
  private long elapsed;

  ElapsedClock(LongSupplier monotonicMillis, LongSupplier wallMillis) {
    this.monotonicMillis = monotonicMillis;
    this.wallMillis = wallMillis;
    monotonic = monotonicMillis.getAsLong();
    wall = wallMillis.getAsLong();
  }

  @Override
  public long getAsLong() {
    long step = monotonicMillis.getAsLong() - monotonic;
    long wallStep = wallMillis.getAsLong() - wall;
    monotonic += step;
    wall += wallStep;
    elapsed += wallStep > step + TOLERANCE_MILLIS ? wallStep : step;
    return elapsed;
  }
}
