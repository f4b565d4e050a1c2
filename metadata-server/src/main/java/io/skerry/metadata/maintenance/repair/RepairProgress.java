package io.skerry.metadata.maintenance.repair;

import java.time.Duration;
import java.util.Optional;

/// Estimates repair progress and remaining time from how far the {@link RepairBacklog} has shrunk
/// since its peak. Not persisted: a new leader starts at 0%.
public final class RepairProgress {
  private static final long MAX_MINUTES = 120;

  /// The backlog is estimated, so smaller progress may be noise and yields no time estimate.
  private static final long NOISE_PERCENT = 5;

  private long remaining;
  private long peak;
  private long peakNanos;
  private long updatedNanos;
  private boolean idle;

  public synchronized void update(long replicas, long nowNanos) {
    if ((remaining == 0 && replicas > 0) || replicas > peak) {
      peak = replicas;
      peakNanos = nowNanos;
    }
    remaining = replicas;
    updatedNanos = nowNanos;
    idle = false;
  }

  /// Records that no member is backfilling, and returns whether that was already the case.
  public synchronized boolean markIdle() {
    boolean wasIdle = idle;
    idle = true;
    return wasIdle;
  }

  public synchronized long remaining() {
    return remaining;
  }

  public synchronized long copied() {
    return peak - remaining;
  }

  /// Returns the estimated time left, or empty if there is too little progress to tell.
  public synchronized Optional<Duration> eta() {
    return remaining == 0 || 100 * copied() / peak < NOISE_PERCENT
        ? Optional.empty()
        : Optional.of(
            Duration.ofNanos(updatedNanos - peakNanos).multipliedBy(remaining).dividedBy(copied()));
  }

  /// Returns a progress line, or empty if nothing is being copied.
  public synchronized Optional<String> describe(String label) {
    if (idle || remaining == 0) {
      return Optional.empty();
    }
    String line =
        "%s: %d%% done, about %d replicas remaining"
            .formatted(label, 100 * copied() / peak, remaining);
    Optional<Duration> eta = eta();
    if (eta.isEmpty()) {
      return Optional.of(line);
    }
    long minutes = eta.get().toMinutes() + 1;
    return Optional.of(
        line + ", ETA about " + (minutes < MAX_MINUTES ? minutes + " min" : minutes / 60 + " h"));
  }
}
