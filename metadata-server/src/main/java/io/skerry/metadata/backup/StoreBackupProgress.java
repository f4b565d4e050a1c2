package io.skerry.metadata.backup;

import io.skerry.metadata.query.StoreBacklog;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// What the root group leader remembers about an unfinished backup to an external store.
/// Thread-safe.
final class StoreBackupProgress {
  private static final Duration STALL = Duration.ofMinutes(5);
  private static final long MIN_RETRY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_RETRY_NANOS = Duration.ofSeconds(30).toNanos();

  private long cutoffMillis;
  private OptionalLong oldestMillis = OptionalLong.empty();
  private long fewestChunks;
  private long progressNanos = System.nanoTime();
  private Optional<String> failure = Optional.empty();
  private long failedNanos;
  private long retryNanos;

  /// Makes the upload phase include the chunks that were committed up to this time.
  synchronized void extendTo(long millis) {
    cutoffMillis = Math.max(cutoffMillis, millis);
  }

  /// Records the backlog, and returns whether the upload phase is over.
  synchronized boolean observe(StoreBacklog backlog) {
    // New writes also pass through the backlog, so a decrease alone is not progress.
    if (!backlog.oldestMillis().equals(oldestMillis) || backlog.chunks() < fewestChunks) {
      oldestMillis = backlog.oldestMillis();
      fewestChunks = backlog.chunks();
      progressNanos = System.nanoTime();
    }
    if (isUploading()) {
      failure = Optional.empty();
    }
    return !isUploading();
  }

  synchronized boolean isUploading() {
    return oldestMillis.isPresent() && oldestMillis.getAsLong() <= cutoffMillis;
  }

  synchronized Optional<String> stall() {
    return isUploading() && System.nanoTime() - progressNanos > STALL.toNanos()
        ? Optional.of(
            ("some data has not been uploaded for over %d minutes; see skerry health, and skerry"
                    + " fsck --data for unreadable files")
                .formatted(STALL.toMinutes()))
        : Optional.empty();
  }

  synchronized void recordFailure(String reason) {
    retryNanos = failure.isEmpty() ? MIN_RETRY_NANOS : Math.min(2 * retryNanos, MAX_RETRY_NANOS);
    failure = Optional.of(reason);
    failedNanos = System.nanoTime();
  }

  synchronized Optional<String> failure() {
    return failure;
  }

  synchronized boolean isBackingOff() {
    return failure.isPresent() && System.nanoTime() - failedNanos < retryNanos;
  }
}
