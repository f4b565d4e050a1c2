package io.skerry.metadata.raft;

import io.skerry.metadata.raft.lease.ClockReading;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// How new the rows of a replica are at least: when it last asked for the leader's commit index and
/// had everything up to there. What it has applied since makes them only newer.
final class StalenessTracker {
  private final Supplier<ClockReading> clock;
  private Optional<ClockReading> confirmed = Optional.empty();
  private Optional<ClockReading> renewing = Optional.empty();

  StalenessTracker(Supplier<ClockReading> clock) {
    this.clock = clock;
  }

  /// Before the leader is asked.
  ClockReading asking() {
    return clock.get();
  }

  /// Everything that was committed at that moment is applied here.
  synchronized void confirmed(ClockReading asked) {
    if (confirmed.isEmpty() || asked.isAfter(confirmed.get())) {
      confirmed = Optional.of(asked);
    }
  }

  /// Whether everything that was committed so long ago is applied here.
  synchronized boolean within(Duration age) {
    return confirmed.isPresent() && clock.get().isWithin(age, confirmed.get());
  }

  /// Whether it is time to ask again so that `within` stays true; one caller in a while gets true.
  ///
  /// @param timeout after which an unanswered question is given up
  synchronized boolean due(Duration age, Duration timeout) {
    ClockReading now = clock.get();
    boolean young = confirmed.isPresent() && now.isWithin(age.dividedBy(2), confirmed.get());
    boolean asked =
        renewing.isPresent()
            && now.isWithin(timeout, renewing.get())
            && (confirmed.isEmpty() || renewing.get().isAfter(confirmed.get()));
    if (young || asked) {
      return false;
    }
    renewing = Optional.of(now);
    return true;
  }
}
