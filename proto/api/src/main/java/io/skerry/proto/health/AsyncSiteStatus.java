package io.skerry.proto.health;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// How far an asynchronous site is behind a namespace. Immutable and thread-safe.
///
/// @param backlogBytes committed data, before compression, of which the site has no replica
/// @param backlogSeconds age of the oldest such data; 0 if there is none
/// @param lowerBound whether the backlog may be larger, because it is too long to count or a new
///   node's missing replicas are still being listed
/// @param recoveryPoint the newest snapshot whose data was confirmed to be entirely at the site
/// @param warnings an old backlog, or a configuration in which commits still wait for the site
public record AsyncSiteStatus(
    String site,
    long backlogBytes,
    long backlogSeconds,
    boolean lowerBound,
    Optional<RecoveryPoint> recoveryPoint,
    List<HealthNotice> warnings) {
  /// The name of a snapshot and the time at which it was taken.
  public record RecoveryPoint(String snapshot, Instant time) {}

  public AsyncSiteStatus {
    warnings = List.copyOf(warnings);
  }

  /// Describes the backlog and the recovery point in one line.
  public String summary() {
    return "backlog %s%d bytes, %d s; recovery point %s"
        .formatted(
            lowerBound ? "at least " : "",
            backlogBytes,
            backlogSeconds,
            recoveryPoint
                .map(it -> it.snapshot() + " of " + it.time().truncatedTo(ChronoUnit.SECONDS))
                .orElse("none"));
  }
}
