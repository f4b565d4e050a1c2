package io.skerry.metadata.group;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// Estimates the root group leader's time, against which storage nodes check capability expiry. The
/// last reported time is advanced with the monotonic clock. Falls back to the local clock if this
/// server is the leader or has no recent sample.
public final class LeaderClock implements InstantSource {
  private static final Duration BELIEVED_FOR = Duration.ofSeconds(30);

  private final InstantSource own;
  private volatile Optional<Told> told = Optional.empty();

  private record Told(long millis, long atNanos) {}

  public LeaderClock(InstantSource own) {
    this.own = own;
  }

  /// Records the time in a response from the leader.
  public void told(long leaderMillis) {
    told = Optional.of(new Told(leaderMillis, System.nanoTime()));
  }

  /// Switches to the local clock. Called when this server is the leader.
  public void leads() {
    told = Optional.empty();
  }

  @Override
  public Instant instant() {
    Optional<Told> last = told;
    if (last.isEmpty()) {
      return own.instant();
    }
    Duration since = Duration.ofNanos(System.nanoTime() - last.get().atNanos());
    return since.compareTo(BELIEVED_FOR) > 0
        ? own.instant()
        : Instant.ofEpochMilli(last.get().millis()).plus(since);
  }
}
