package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// Health messages about backups and restores.
public final class BackupReport {
  private BackupReport() {}

  /// Returns the total size of the chunks referenced only by backups. Each chunk is counted once.
  public static long retainedBytes(List<GroupReplica> data) {
    long bytes = 0;
    for (GroupReplica replica : data) {
      try (View view = replica.appliedView()) {
        bytes += view.counter(Counter.Kind.RETAINED_BYTES, 0);
      }
    }
    return bytes;
  }

  /// Returns when the last completed backup was started, in epoch milliseconds, or 0.
  public static long lastSuccessMillis(GroupReplica root) {
    return root.readApplied(view -> view.counter(Counter.Kind.LAST_BACKUP, 0));
  }

  /// Describes the data retained for backups, if any.
  static Optional<HealthNotice> describeRetention(
      RootGroupSnapshot snapshot, List<GroupReplica> data) {
    long bytes = retainedBytes(data);
    List<Backup> retaining = snapshot.backups().stream().filter(Backup::retainsChunks).toList();
    if (bytes == 0 || retaining.isEmpty()) {
      return Optional.empty();
    }
    Backup oldest = retaining.getFirst();
    return Optional.of(
        new HealthNotice(
            NoticeCode.BACKUP_RETENTION,
            Subject.of(Subject.Kind.BACKUPS),
            ("%d MiB of deleted data retained for %d backup(s); the oldest is backup %d"
                    + " (created %s, expires %s)")
                .formatted(
                    (bytes + (1 << 20) - 1) >> 20,
                    retaining.size(),
                    oldest.id(),
                    formatTime(oldest.createdAtMillis()),
                    oldest.store() != 0
                        ? "when complete"
                        : oldest.isScheduled()
                            ? "when superseded"
                            : formatTime(oldest.expiresAtMillis()))));
  }

  /// Reports retained data as a problem. Used when storage nodes are low on space.
  static HealthProblem lowSpaceProblem(HealthNotice retention) {
    return new HealthProblem(
        ProblemCode.BACKUPS_RETAIN_SPACE,
        retention.subject(),
        retention.description() + "; storage nodes are low on space",
        "the data is deleted once no backup references it",
        "release unneeded backups: skerry backup list, skerry backup release ID");
  }

  /// Reports a restore that the operator has not finalized.
  static Optional<HealthProblem> restoreProblem(RootGroupSnapshot snapshot) {
    if (!snapshot.isRestorePending()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthProblem(
            ProblemCode.RESTORE_NOT_FINALIZED,
            Subject.of(Subject.Kind.RESTORE),
            "restore from backup is not finalized; "
                + (snapshot.stores().isEmpty()
                    ? "chunks written after the backup remain unreferenced on the storage nodes"
                    : "stores are read-only, so new data is neither uploaded nor backed up"),
            "verifying the chunks on each storage node; unreferenced chunks are retained",
            "verify your files, then allow deletion of unreferenced chunks: skerry backup"
                + " finalize-restore"));
  }

  private static String formatTime(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
