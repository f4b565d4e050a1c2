package io.skerry.client.internal.storage;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Detects that the client's own link limits its uploads, as opposed to the link of one storage
/// node. Thread-safe.
final class UplinkMonitor {
  /// Spans the pauses between the files of a transfer.
  static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LongSupplier clock;
  private long slowUntil;

  /// @param clock a monotonic clock in nanoseconds
  UplinkMonitor(LongSupplier clock) {
    this.clock = clock;
    this.slowUntil = clock.getAsLong();
  }

  /// Records the state of the links that an upload has just used. Only two or more congested links
  /// point at the client. Afterwards, one is enough, because a forwarded upload uses only one.
  ///
  /// @param congested whether each link is saturated; a short delay is more likely the client's CPU
  synchronized void record(List<Boolean> congested) {
    if (!congested.isEmpty() && !congested.contains(false) && (congested.size() > 1 || isSlow())) {
      slowUntil = clock.getAsLong() + MEMORY_NANOS;
    }
  }

  synchronized boolean isSlow() {
    return slowUntil - clock.getAsLong() > 0;
  }
}
