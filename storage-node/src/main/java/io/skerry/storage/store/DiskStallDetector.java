package io.skerry.storage.store;

import java.util.function.LongSupplier;

/// Detects a hung disk: operations are pending and none completes. A disk that is merely slow still
/// completes some. Thread-safe.
final class DiskStallDetector {
  private final LongSupplier nanoClock;
  private int pending;
  private long lastProgressNanos;

  /// @param nanoClock a monotonic clock
  DiskStallDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Starts tracking an operation, which ends when the result is closed.
  synchronized Operation begin() {
    if (pending == 0) {
      lastProgressNanos = nanoClock.getAsLong();
    }
    pending++;
    return this::end;
  }

  private synchronized void end() {
    pending--;
    lastProgressNanos = nanoClock.getAsLong();
  }

  /// Returns how long operations have been pending without any completing, or 0 if none is pending.
  synchronized long stalledNanos() {
    return pending == 0 ? 0 : nanoClock.getAsLong() - lastProgressNanos;
  }

  /// Must be closed exactly once.
  interface Operation extends AutoCloseable {
    @Override
    void close();
  }
}
