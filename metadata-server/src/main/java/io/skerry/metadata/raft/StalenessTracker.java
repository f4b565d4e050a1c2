package io.skerry.metadata.raft;

import io.skerry.metadata.raft.lease.ClockReading;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Bounds a replica's staleness by the start time of its last successful read index request.
/// Everything committed before that time has been applied locally. Thread-safe.
final class StalenessTracker {
  private final Supplier<ClockReading> clock;
  private Optional<ClockReading> confirmed = Optional.empty();
  private Optional<ClockReading> refreshStarted = Optional.empty();

  StalenessTracker(Supplier<ClockReading> clock) {
    this.clock = clock;
  }

  /// Returns the timestamp to take before sending a read index request.
  ClockReading now() {
    return clock.get();
  }

  /// Records that everything committed before `requestedAt` has been applied locally.
  synchronized void confirm(ClockReading requestedAt) {
    if (confirmed.isEmpty() || requestedAt.isAfter(confirmed.get())) {
      confirmed = Optional.of(requestedAt);
    }
  }

  synchronized boolean isWithin(Duration maxStaleness) {
    return confirmed.isPresent() && clock.get().isWithin(maxStaleness, confirmed.get());
  }

  /// Returns whether the caller should send a read index request to keep [#isWithin] true. Returns
  /// true to only one caller per refresh.
  ///
  /// @param timeout time after which an outstanding request is considered lost
  synchronized boolean tryStartRefresh(Duration maxStaleness, Duration timeout) {
    ClockReading now = clock.get();
    boolean fresh =
        confirmed.isPresent() && now.isWithin(maxStaleness.dividedBy(2), confirmed.get());
    boolean inFlight =
        refreshStarted.isPresent()
            && now.isWithin(timeout, refreshStarted.get())
            && (confirmed.isEmpty() || refreshStarted.get().isAfter(confirmed.get()));
    if (fresh || inFlight) {
      return false;
    }
    refreshStarted = Optional.of(now);
    return true;
  }
}
