package io.skerry.metadata.maintenance.repair;

import java.time.Duration;
import java.util.Optional;

/// How far repair is and how long it will take, by how its {@link RepairBacklog} has shrunk since
/// it was largest. In memory only: a new leader begins at 0 %.
public final class RepairProgress {
  private static final long MAX_MINUTES = 120;

  /// The backlog is reckoned from samples: less progress than this may be none, and gives no time.
  private static final long NOISE_PERCENT = 5;

  private long left;
  private long peak;
  private long peakNanos;
  private long notedNanos;
  private boolean resting;

  public synchronized void note(long replicas, long nowNanos) {
    if (left == 0 || replicas > peak) {
      peak = replicas;
      peakNanos = nowNanos;
    }
    left = replicas;
    notedNanos = nowNanos;
    resting = false;
  }

  /// No member is being filled. Once, that may be the moment before the next ones are.
  public synchronized void rest() {
    left = resting ? 0 : left;
    resting = true;
  }

  /// One line; empty while nothing is left.
  public synchronized Optional<String> words() {
    if (resting || left == 0) {
      return Optional.empty();
    }
    long made = peak - left;
    long percent = 100 * made / peak;
    String line = "repair: %d %% done, about %d copies to go in all".formatted(percent, left);
    if (percent < NOISE_PERCENT) {
      return Optional.of(line);
    }
    long minutes =
        Duration.ofNanos(notedNanos - peakNanos).multipliedBy(left).dividedBy(made).toMinutes() + 1;
    return Optional.of(
        line
            + ", about "
            + (minutes < MAX_MINUTES ? minutes + " min" : minutes / 60 + " h")
            + " more");
  }
}
