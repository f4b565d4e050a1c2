package io.skerry.syncdaemon.jobs;

import io.skerry.daemon.runtime.MetricTable;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.sync.SyncStatus;
import io.skerry.syncdaemon.folder.SyncText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Defines the sync daemon's metrics.
public final class JobMetrics {
  /// The values of one job.
  ///
  /// @param uploadedBytes file content sent since the job started
  /// @param downloadedBytes file content received since the job started
  public record Sample(
      String name, boolean paused, SyncStatus status, long uploadedBytes, long downloadedBytes) {}

  private record JobState(Sample job, String label) {
    boolean isCurrent() {
      return label.equals(job.paused() ? "paused" : SyncText.label(job.status().state()));
    }
  }

  private JobMetrics() {}

  /// @param jobs called at each scrape
  public static void bind(ServerMetrics metrics, Supplier<List<Sample>> jobs) {
    MetricTable<Sample> table = metrics.table(jobs, job -> Map.of("name", job.name()));
    table.gauge(
        "skerry_sync_last_success_timestamp_seconds",
        "Unix time at which both sides last agreed; 0 if never.",
        job -> (double) job.status().lastSuccess().orElse(Instant.EPOCH).getEpochSecond());
    table.gauge(
        "skerry_sync_pending_files",
        "Entries that await synchronization.",
        job -> (double) job.status().pendingFiles());
    table.gauge(
        "skerry_sync_pending_bytes",
        "Size of the pending files.",
        job -> (double) job.status().pendingBytes());
    table.gauge(
        "skerry_sync_errors",
        "Paths that failed; at least 1 if the job cannot run.",
        job -> (double) job.status().errors());
    table.gauge(
        "skerry_sync_conflicts", "Unresolved conflicts.", job -> (double) job.status().conflicts());
    table.counter(
        "skerry_sync_uploaded_bytes_total",
        "File content sent by finished passes.",
        Sample::uploadedBytes);
    table.counter(
        "skerry_sync_downloaded_bytes_total",
        "File content received by finished passes.",
        Sample::downloadedBytes);

    metrics
        .table(
            () -> jobs.get().stream().flatMap(JobMetrics::states).toList(),
            it -> Map.of("name", it.job().name(), "state", it.label()))
        .gauge(
            "skerry_sync_state",
            "1 for the job's current state, 0 for the others.",
            it -> it.isCurrent() ? 1 : 0);
  }

  private static Stream<JobState> states(Sample job) {
    return Stream.of(SyncJobStatus.State.values())
        .map(state -> new JobState(job, SyncText.label(state)));
  }
}
