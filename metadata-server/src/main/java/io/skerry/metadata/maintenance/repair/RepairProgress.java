package io.skerry.metadata.maintenance.repair;

import java.time.Duration;
import java.util.Optional;

/// Estimates repair progress and remaining time from how far the {@link RepairBacklog} has shrunk
/// since its peak. Not persisted: a new leader starts at 0%.
public final class RepairProgress {
  private static final long MAX_MINUTES = 120;

  /// The backlog is sampled, so smaller progress may be noise and yields no time estimate.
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

  /// Records that no member is backfilling. Progress resets only on the second consecutive call,
  /// because the first may fall between two batches.
  public synchronized void rest() {
    left = resting ? 0 : left;
    resting = true;
  }

  /// Returns a progress line, or empty if no repair is running.
  public synchronized Optional<String> words() {
    if (resting || left == 0) {
      return Optional.empty();
    }
    long made = peak - left;
    long percent = 100 * made / peak;
    String line = "repair: %d%% done, about %d replicas remaining".formatted(percent, left);
    if (percent < NOISE_PERCENT) {
      return Optional.of(line);
    }
    long minutes =
        Duration.ofNanos(notedNanos - peakNanos).multipliedBy(left).dividedBy(made).toMinutes() + 1;
    return Optional.of(
        line
            + ", ETA about "
            + (minutes < MAX_MINUTES ? minutes + " min" : minutes / 60 + " h")
            );
  }
}
