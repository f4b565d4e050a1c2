package io.skerry.storage.store;

import java.util.function.LongSupplier;

/// Detects a hung disk: operations are pending and none completes. A disk that is merely slow still
/// completes some. Thread-safe.
final class DiskStallDetector {
  private final LongSupplier nanoClock;
  private int underWay;
  private long heardNanos;

  /// @param nanoClock a monotonic clock
  DiskStallDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Starts tracking an operation, which ends when the result is closed.
  synchronized Operation begin() {
    if (underWay == 0) {
      heardNanos = nanoClock.getAsLong();
    }
    underWay++;
    return this::end;
  }

  private synchronized void end() {
    underWay--;
    heardNanos = nanoClock.getAsLong();
  }

  /// Returns how long operations have been pending without any completing, or 0 if none is pending.
  synchronized long silentNanos() {
    return underWay == 0 ? 0 : nanoClock.getAsLong() - heardNanos;
  }

  /// Must be closed exactly once.
  interface Operation extends AutoCloseable {
    @Override
    void close();
  }
}
