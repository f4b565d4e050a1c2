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
  private Optional<ClockReading> renewing = Optional.empty();

  StalenessTracker(Supplier<ClockReading> clock) {
    this.clock = clock;
  }

  /// Returns the timestamp to take before sending a read index request.
  ClockReading asking() {
    return clock.get();
  }

  /// Records that everything committed before `requestedAt` has been applied locally.
  synchronized void confirmed(ClockReading asked) {
    if (confirmed.isEmpty() || asked.isAfter(confirmed.get())) {
      confirmed = Optional.of(asked);
    }
  }

  synchronized boolean within(Duration age) {
    return confirmed.isPresent() && clock.get().isWithin(age, confirmed.get());
  }

  /// Returns whether the caller should send a read index request to keep [#isWithin] true. Returns
  /// true to only one caller per refresh.
  ///
  /// @param timeout time after which an outstanding request is considered lost
  synchronized boolean due(Duration age, Duration timeout) {
    ClockReading now = clock.get();
    boolean young = confirmed.isPresent() && now.isWithin(age.dividedBy(2), confirmed.get());
    boolean inFlight =
        renewing.isPresent()
            && now.isWithin(timeout, renewing.get())
            && (confirmed.isEmpty() || renewing.get().isAfter(confirmed.get()));
    if (young || inFlight) {
      return false;
    }
    renewing = Optional.of(now);
    return true;
  }
}
