package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// What backups and a restore mean for the cluster, in words.
public final class BackupReport {
  private BackupReport() {}

  /// Bytes of chunks that nothing but backups refers to, each counted once.
  public static long heldBytes(List<GroupReplica> data) {
    long bytes = 0;
    for (GroupReplica replica : data) {
      try (View view = replica.appliedView()) {
        bytes += view.get(Counter.key(Counter.Kind.HELD_BYTES, 0)).map(Counter::last).orElse(0L);
      }
    }
    return bytes;
  }

  /// What is held back by which backup; empty if nothing is.
  static Optional<String> held(RootGroupSnapshot rows, List<GroupReplica> data) {
    long bytes = heldBytes(data);
    if (bytes == 0 || rows.backups().isEmpty()) {
      return Optional.empty();
    }
    Backup oldest = rows.backups().get(0);
    return Optional.of(
        "%d MiB of deleted data are held for backups (%d), the oldest is %d of %s, held until %s"
            .formatted(
                (bytes + (1 << 20) - 1) >> 20,
                rows.backups().size(),
                oldest.id(),
                time(oldest.atMillis()),
                time(oldest.expiresAtMillis())));
  }

  /// The same as a problem, when storage nodes are short of space.
  static HealthProblem shortage(String held) {
    return new HealthProblem(
        "backups",
        held + "; storage nodes are short of space",
        "it is deleted when no backup needs it any more",
        "release a backup that you can do without: skerry backup list, skerry backup release ID");
  }

  /// What a person must do after a restore.
  static Optional<HealthProblem> restored(RootGroupSnapshot rows) {
    return rows.cluster()
        .filter(cluster -> cluster.older() == ClusterIdentity.Older.KEPT)
        .map(
            cluster ->
                new HealthProblem(
                    "restore",
                    "the cluster was restored from a backup; what was written after that is on the"
                        + " storage nodes still, and unknown",
                    "storage nodes show what they hold, chunk by chunk; unknown chunks are kept",
                    "see whether your files are there; then: skerry backup accept, which lets"
                        + " unknown chunks be deleted"));
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
