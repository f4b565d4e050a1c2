package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.SyncJobStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// The last report of a user's sync job. Times are from the leader's clock.
///
/// @param status without the age of the last success, which `lastSuccessMillis` replaces
public record SyncJob(
    String user,
    SyncJobStatus status,
    long firstReportMillis,
    long lastReportMillis,
    OptionalLong lastSuccessMillis)
    implements Row {
  /// Allows for a slow pass or a late report when the interval is short.
  private static final long GRACE_MILLIS = 5 * 60_000;

  public SyncJob {
    status = status.withSinceLastSuccess(Optional.empty());
  }

  public String id() {
    return status.id();
  }

  /// Returns the status with the age of the last success.
  public SyncJobStatus statusAt(long nowMillis) {
    return lastSuccessMillis.isEmpty()
        ? status
        : status.withSinceLastSuccess(
            Optional.of(Duration.ofMillis(Math.max(0, nowMillis - lastSuccessMillis.getAsLong()))));
  }

  /// Returns whether the job has had no success for two intervals and a grace period.
  public boolean isOverdue(long nowMillis) {
    long age = nowMillis - lastSuccessMillis.orElse(firstReportMillis);
    return status.state() != SyncJobStatus.State.PAUSED
        && (age - GRACE_MILLIS) / 2 >= status.interval().toMillis();
  }

  public static RowRange<SyncJob> all() {
    return RowRange.all(Table.SYNC_JOB);
  }

  public static RowRange<SyncJob> of(String user) {
    return prefix(user).range(Table.SYNC_JOB);
  }

  private static KeyBytes prefix(String user) {
    return new KeyBytes().raw(user.getBytes(StandardCharsets.UTF_8)).int8(0);
  }

  public static RowKey<SyncJob> key(String user, String id) {
    return prefix(user).raw(id.getBytes(StandardCharsets.UTF_8)).key(Table.SYNC_JOB);
  }

  @Override
  public RowKey<SyncJob> key() {
    return key(user, id());
  }
}
