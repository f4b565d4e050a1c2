package io.skerry.metadata.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// Estimates the root group leader's time, against which storage nodes check capability expiry. The
/// last reported time is advanced with the monotonic clock. Falls back to the local clock if this
/// server is the leader or has no recent sample.
public final class LeaderClock implements InstantSource {
  private static final Duration SAMPLE_TTL = Duration.ofSeconds(30);

  private final InstantSource localClock;
  private volatile Optional<Sample> sample = Optional.empty();

  private record Sample(long millis, long atNanos) {}

  public LeaderClock(InstantSource localClock) {
    this.localClock = localClock;
  }

  /// Records the time in a response from the leader.
  public void update(long leaderMillis) {
    sample = Optional.of(new Sample(leaderMillis, System.nanoTime()));
  }

  /// Switches to the local clock. Called when this server is the leader.
  public void useLocalClock() {
    sample = Optional.empty();
  }

  @Override
  public Instant instant() {
    Optional<Sample> last = sample;
    if (last.isEmpty()) {
      return localClock.instant();
    }
    Duration age = Duration.ofNanos(System.nanoTime() - last.get().atNanos());
    return age.compareTo(SAMPLE_TTL) > 0
        ? localClock.instant()
        : Instant.ofEpochMilli(last.get().millis()).plus(age);
  }
}
