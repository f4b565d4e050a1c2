package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Health messages about the compaction backlog.
public final class CompactionReport {
  /// Maximum number of ranges counted per metadata group.
  private static final int MAX_COUNTED = 10_000;

  /// Number of pending ranges at which the lack of a worker is reported.
  private static final int RANGE_THRESHOLD = 64;

  /// Number of extents added to a single range at which the lack of a worker is reported.
  private static final int EXTENT_THRESHOLD = 5_000;

  private final List<CompactionCandidate> ranges;

  private CompactionReport(List<CompactionCandidate> ranges) {
    this.ranges = ranges;
  }

  static CompactionReport of(List<GroupReplica> data) {
    List<CompactionCandidate> ranges = new ArrayList<>();
    data.forEach(replica -> ranges.addAll(pendingRanges(replica)));
    return new CompactionReport(ranges);
  }

  private static List<CompactionCandidate> pendingRanges(GroupReplica replica) {
    return replica.readApplied(view -> view.scan(CompactionCandidate.all(), MAX_COUNTED));
  }

  /// Returns the number of pending ranges in one group, capped at 10,000.
  public static int count(GroupReplica replica) {
    return pendingRanges(replica).size();
  }

  /// Describes the backlog, if any.
  Optional<HealthNotice> activity() {
    return ranges.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HealthNotice(
                NoticeCode.COMPACTION_PENDING,
                Subject.of(Subject.Kind.FILES),
                "%d fragmented file range(s) of up to 64 MiB pending compaction"
                    .formatted(ranges.size())));
  }

  /// Reports a significant backlog when no worker is up.
  Optional<HealthProblem> problem(RootGroupSnapshot snapshot) {
    boolean significant =
        ranges.size() >= RANGE_THRESHOLD
            || ranges.stream().anyMatch(range -> range.newExtents() >= EXTENT_THRESHOLD);
    return snapshot.topology().hasLiveWorker() || !significant
        ? Optional.empty()
        : Optional.of(
            new HealthProblem(
                ProblemCode.COMPACTION_NEEDS_WORKER,
                Subject.of(Subject.Kind.FILES),
                "some files are heavily fragmented and no worker is up to compact them",
                "the files remain available, but I/O is slower and they use more space",
                "start a worker: skerry server worker --config FILE"));
  }
}
