package io.skerry.metadata.server;

import io.skerry.daemon.runtime.MetricTable;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.health.MirrorHealth;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.proto.types.MirrorConfig;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// Defines the gauges of each mirror link, and those that summarize all links.
record MirrorMetrics(ServerMetrics metrics, HealthMetrics health, MetricLabels labels) {
  private record Link(String namespace, Mirror row, int position, long nowMillis) {
    MirrorConfig.Settings settings() {
      return row.config().settings();
    }

    double recoveryPointSeconds() {
      return row.snapshots()
          .recoveryPoint()
          .map(it -> it.sourceTime().toEpochMilli() / 1e3)
          .orElse(0.0);
    }
  }

  void bind() {
    bindLinks();
    bindTotals();
  }

  private List<Link> links() {
    return health.report().stream()
        .map(HealthCheck.Report::mirrors)
        .flatMap(all ->
            InNamespace.flatten(all.links()).stream()
                .map(it ->
                    new Link(
                        it.namespace(),
                        it.value(),
                        all.links().getOrDefault(it.namespace(), List.of()).indexOf(it.value()) + 1,
                        all.nowMillis())))
        .toList();
  }

  private void bindLinks() {
    MetricTable<Link> table =
        metrics.table(
            this::links,
            it ->
                Map.of(
                    "namespace",
                    labels.namespace(it.namespace()),
                    "link",
                    labels.link(it.row(), it.position())));
    table.gauge(
        "skerry_mirror_lag_seconds",
        "Lag, which keeps growing if the service stops. Root group leader only.",
        it -> it.row().lagMillis(it.nowMillis()) / 1e3);
    table.gauge(
        "skerry_mirror_interval_seconds",
        "Time between rounds; 0 for continuous mirroring. Root group leader only.",
        it -> it.settings().interval().toMillis() / 1e3);
    table.gauge(
        "skerry_mirror_paused",
        "1 if the link is paused, otherwise 0. Root group leader only.",
        it -> it.settings().paused() ? 1 : 0);
    table.gauge(
        "skerry_mirror_recovery_point_timestamp_seconds",
        "Source time of the recovery point; 0 if none. Root group leader only.",
        Link::recoveryPointSeconds);
    table.gauge(
        "skerry_mirror_backlog_files",
        "Files that await mirroring. Root group leader only.",
        it -> (double) it.row().report().backlogFiles());
    table.gauge(
        "skerry_mirror_backlog_bytes",
        "Bytes that await mirroring. Root group leader only.",
        it -> (double) it.row().report().backlogBytes());
    table.gauge(
        "skerry_mirror_conflicts",
        "Unresolved conflicts. Root group leader only.",
        it -> (double) it.row().report().conflicts());
    table.gauge(
        "skerry_mirror_divergent_paths",
        "Paths that differ unexpectedly. Root group leader only.",
        it -> (double) it.row().report().divergent());
  }

  private void bindTotals() {
    gauge("skerry_mirror_links", "Sides of mirror links in this cluster", it -> it.sum(_ -> 1));
    gauge(
        "skerry_mirror_links_failing",
        "Links that report an error",
        it -> it.sum(link -> link.report().error().isEmpty() ? 0 : 1));
    gauge(
        "skerry_mirror_links_silent",
        "Links whose service has stopped reporting",
        it -> it.sum(link -> link.isSilent(it.nowMillis()) ? 1 : 0));
    gauge(
        "skerry_mirror_links_frozen",
        "Links that are frozen",
        it -> it.sum(link -> link.role() == MirrorConfig.Role.FROZEN ? 1 : 0));
    gauge(
        "skerry_mirror_problems",
        "Mirror problems that skerry health reports",
        it -> it.problems().size());
  }

  private void gauge(String name, String help, ToDoubleFunction<MirrorHealth> value) {
    metrics.gauge(
        name,
        help + ". NaN except on the root group leader.",
        () -> health.value(report -> value.applyAsDouble(report.mirrors())));
  }
}
