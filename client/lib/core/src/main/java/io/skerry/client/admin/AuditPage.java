package io.skerry.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The result of [ClusterAdmin#searchAudit].
///
/// @param records newest first
/// @param next the [AuditQuery#until] that continues the search; empty if it is complete
/// @param gaps why matching records of the searched period may be missing
public record AuditPage(List<AuditRecord> records, Optional<Instant> next, List<Gap> gaps) {
  /// Records that were deleted, or whose server did not respond.
  ///
  /// @param until they are older than this; empty if they may be of any age
  /// @param description one line for people
  public record Gap(String server, Optional<Instant> until, String description) {}

  public AuditPage {
    records = List.copyOf(records);
    gaps = List.copyOf(gaps);
  }
}
