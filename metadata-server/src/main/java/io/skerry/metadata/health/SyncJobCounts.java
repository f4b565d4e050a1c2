package io.skerry.metadata.health;

import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import java.util.List;
import java.util.Optional;

/// The number of reported sync jobs. Overdue ones do not affect the cluster's status, because the
/// usual cause is a device that is switched off.
public record SyncJobCounts(long total, long overdue) {
  private static final int PAGE_SIZE = 1_000;

  /// A job whose namespace has its primary elsewhere is not overdue, because it may report there.
  static SyncJobCounts of(StateReader root, MirrorHealth mirrors) {
    long total = 0;
    long overdue = 0;
    List<SyncJob> page = root.scan(SyncJob.all(), PAGE_SIZE);
    while (!page.isEmpty()) {
      total += page.size();
      overdue +=
          page.stream()
              .filter(job -> job.isOverdue(mirrors.nowMillis()) && !hasMoved(job, mirrors))
              .count();
      page = root.scan(SyncJob.all().after(page.getLast().key()), PAGE_SIZE);
    }
    return new SyncJobCounts(total, overdue);
  }

  private static boolean hasMoved(SyncJob job, MirrorHealth mirrors) {
    String namespace = job.status().path().replaceFirst("^/*([^/]*).*", "$1");
    return mirrors.links().getOrDefault(namespace, List.of()).stream()
        .anyMatch(link -> !link.role().isWritable());
  }

  /// Names no job, because every user can read the health report.
  Optional<HealthNotice> note() {
    return overdue == 0
        ? Optional.empty()
        : Optional.of(
            new HealthNotice(
                NoticeCode.SYNC_JOBS_OVERDUE,
                Subject.CLUSTER,
                "%d of %d sync job(s) overdue; see: skerry sync status --all"
                    .formatted(overdue, total)));
  }
}
