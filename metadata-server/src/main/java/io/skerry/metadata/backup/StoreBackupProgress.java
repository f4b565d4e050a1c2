package io.skerry.metadata.backup;

import io.skerry.proto.pacing.ExponentialBackoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What the root group leader remembers about an unfinished backup to an external store.
/// Thread-safe.
final class StoreBackupProgress {
  private static final Duration STALL = Duration.ofMinutes(5);
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(1_000, 30_000);

  private long cutoffMillis;
  private Optional<Awaited> oldest = Optional.empty();
  private long fewestChunks;
  private long progressNanos = System.nanoTime();
  private Optional<String> failure = Optional.empty();
  private long failedNanos;
  private int earlierFailures;

  /// The oldest chunk that the store lacks, not counting lost ones.
  ///
  /// @param downNodes names of the storage nodes without which it cannot be read
  record Awaited(long committedAtMillis, List<String> downNodes) {}

  /// Makes the upload phase include the chunks that were committed up to this time.
  synchronized void extendTo(long millis) {
    cutoffMillis = Math.max(cutoffMillis, millis);
  }

  /// Records the backlog, and returns whether the upload phase is over.
  synchronized boolean observe(long chunks, Optional<Awaited> awaited) {
    // New writes also pass through the backlog, so a decrease alone is not progress.
    if (!awaited.equals(oldest) || chunks < fewestChunks) {
      oldest = awaited;
      fewestChunks = chunks;
      progressNanos = System.nanoTime();
    }
    if (isUploading()) {
      failure = Optional.empty();
    }
    return !isUploading();
  }

  synchronized boolean isUploading() {
    return oldest.filter(it -> it.committedAtMillis() <= cutoffMillis).isPresent();
  }

  synchronized Optional<String> stall() {
    if (isUploading() && !oldest.orElseThrow().downNodes().isEmpty()) {
      return Optional.of(
          ("some data is only on storage nodes that are down (%s); start them, or give it up with:"
                  + " skerry node remove NAME --lost")
              .formatted(String.join(", ", oldest.orElseThrow().downNodes())));
    }
    return isUploading() && System.nanoTime() - progressNanos > STALL.toNanos()
        ? Optional.of(
            ("some data has not been uploaded for over %d minutes; see skerry health and the"
                    + " workers' logs")
                .formatted(STALL.toMinutes()))
        : Optional.empty();
  }

  synchronized void recordFailure(String reason) {
    earlierFailures = failure.isEmpty() ? 0 : earlierFailures + 1;
    failure = Optional.of(reason);
    failedNanos = System.nanoTime();
  }

  synchronized Optional<String> failure() {
    return failure;
  }

  synchronized boolean isBackingOff() {
    return failure.isPresent()
        && System.nanoTime() - failedNanos < BACKOFF.after(earlierFailures).toNanos();
  }
}
