package io.skerry.cli.sync.jobs;

import io.skerry.cli.sync.FolderOptions;
import io.skerry.client.admin.SyncJobStatus;
import io.skerry.sync.engine.SyncStatus;
import java.time.Instant;
import java.util.List;
import java.util.function.ToLongFunction;

/// Formats the sync daemon's metrics. The command line does not include a metrics library.
public final class JobMetrics {
  /// The values of one job.
  ///
  /// @param name a valid job name, which needs no escaping
  /// @param uploadedBytes file content sent since the job started
  /// @param downloadedBytes file content received since the job started
  public record Sample(
      String name, boolean paused, SyncStatus status, long uploadedBytes, long downloadedBytes) {}

  private record Metric(String name, String help, ToLongFunction<Sample> value) {}

  private static final List<Metric> METRICS =
      List.of(
          new Metric(
              "last_success_timestamp_seconds",
              "Unix time at which both sides last agreed; 0 if never.",
              job -> job.status().lastSuccess().orElse(Instant.EPOCH).getEpochSecond()),
          new Metric(
              "pending_files",
              "Entries that await synchronization.",
              job -> job.status().pendingFiles()),
          new Metric(
              "pending_bytes", "Size of the pending files.", job -> job.status().pendingBytes()),
          new Metric(
              "errors",
              "Paths that failed; at least 1 if the job cannot run.",
              job -> job.status().errors()),
          new Metric("conflicts", "Unresolved conflicts.", job -> job.status().conflicts()),
          new Metric(
              "uploaded_bytes_total",
              "File content sent by finished passes.",
              Sample::uploadedBytes),
          new Metric(
              "downloaded_bytes_total",
              "File content received by finished passes.",
              Sample::downloadedBytes));

  private JobMetrics() {}

  /// Returns the Prometheus text format.
  public static String format(List<Sample> jobs) {
    StringBuilder text = new StringBuilder();
    for (Metric metric : METRICS) {
      String name = "skerry_sync_" + metric.name();
      text.append(header(name, metric.help()));
      for (Sample job : jobs) {
        text.append(
            "%s{name=\"%s\"} %s\n".formatted(name, job.name(), metric.value().applyAsLong(job)));
      }
    }
    text.append(header("skerry_sync_state", "1 for the job's current state, 0 for the others."));
    for (Sample job : jobs) {
      String current = job.paused() ? "paused" : FolderOptions.label(job.status().state());
      for (SyncJobStatus.State state : SyncJobStatus.State.values()) {
        String label = FolderOptions.label(state);
        text.append(
            "skerry_sync_state{name=\"%s\",state=\"%s\"} %s\n"
                .formatted(job.name(), label, label.equals(current) ? 1 : 0));
      }
    }
    return text.toString();
  }

  private static String header(String name, String help) {
    String type = name.endsWith("_total") ? "counter" : "gauge";
    return "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
  }
}
