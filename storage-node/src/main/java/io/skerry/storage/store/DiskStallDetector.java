package io.skerry.storage.store;

import java.util.function.LongSupplier;

/// Notices a disk that hangs: operations of one kind are under way, and none of them ends. A disk
/// that is only slow ends one now and then.
final class DiskStallDetector {
  private final LongSupplier nanoClock;
  private int underWay;
  private long heardNanos;

  /// @param nanoClock monotonic
  DiskStallDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Begins an operation, which ends when the result is closed.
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

  /// For how long operations have been under way without the end of any; 0 if there are none.
  synchronized long silentNanos() {
    return underWay == 0 ? 0 : nanoClock.getAsLong() - heardNanos;
  }

  /// To be closed once.
  interface Operation extends AutoCloseable {
    @Override
    void close();
  }
}
