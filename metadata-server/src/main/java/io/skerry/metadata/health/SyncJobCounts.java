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

  static SyncJobCounts of(StateReader root, long nowMillis) {
    long total = 0;
    long overdue = 0;
    List<SyncJob> page = root.scan(SyncJob.all(), PAGE_SIZE);
    while (!page.isEmpty()) {
      total += page.size();
      overdue += page.stream().filter(job -> job.isOverdue(nowMillis)).count();
      page = root.scan(SyncJob.all().after(page.getLast().key()), PAGE_SIZE);
    }
    return new SyncJobCounts(total, overdue);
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
