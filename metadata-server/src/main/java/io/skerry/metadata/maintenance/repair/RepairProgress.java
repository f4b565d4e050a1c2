package io.skerry.metadata.maintenance.repair;

import java.time.Duration;
import java.util.Optional;

/// Estimates repair progress and remaining time from how far the {@link RepairBacklog} has shrunk
/// since its peak. Not persisted: a new leader starts at 0%.
public final class RepairProgress {
  private static final long MAX_MINUTES = 120;

  /// The backlog is sampled, so smaller progress may be noise and yields no time estimate.
  private static final long NOISE_PERCENT = 5;

  private long remaining;
  private long peak;
  private long peakNanos;
  private long updatedNanos;
  private boolean idle;

  public synchronized void update(long replicas, long nowNanos) {
    if (remaining == 0 || replicas > peak) {
      peak = replicas;
      peakNanos = nowNanos;
    }
    remaining = replicas;
    updatedNanos = nowNanos;
    idle = false;
  }

  /// Records that no member is backfilling. Progress resets only on the second consecutive call,
  /// because the first may fall between two batches.
  public synchronized void markIdle() {
    remaining = idle ? 0 : remaining;
    idle = true;
  }

  /// Returns a progress line, or empty if no repair is running.
  public synchronized Optional<String> describe() {
    if (idle || remaining == 0) {
      return Optional.empty();
    }
    long copied = peak - remaining;
    long percent = 100 * copied / peak;
    String line = "repair: %d%% done, about %d replicas remaining".formatted(percent, remaining);
    if (percent < NOISE_PERCENT) {
      return Optional.of(line);
    }
    long minutes =
        Duration.ofNanos(updatedNanos - peakNanos)
                .multipliedBy(remaining)
                .dividedBy(copied)
                .toMinutes()
            + 1;
    return Optional.of(
        line + ", ETA about " + (minutes < MAX_MINUTES ? minutes + " min" : minutes / 60 + " h"));
  }
}
