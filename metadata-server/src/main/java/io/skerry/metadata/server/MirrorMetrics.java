package io.skerry.metadata.server;

import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.metadata.health.MirrorHealth;
import io.skerry.metadata.model.MirrorConfig;
import java.util.function.ToDoubleFunction;

/// Defines the gauges that summarize all mirror links of the cluster.
record MirrorMetrics(ServerMetrics metrics, HealthMetrics health) {
  void bind() {
    gauge("skerry_mirror_links", "Sides of mirror links in this cluster", it -> it.sum(_ -> 1));
    gauge(
        "skerry_mirror_lag_seconds", "Highest lag of any mirror link", MirrorHealth::maxLagSeconds);
    gauge(
        "skerry_mirror_recovery_point_timestamp_seconds",
        "Source time of the oldest recovery point, if any",
        MirrorHealth::oldestRecoveryPointSeconds);
    gauge(
        "skerry_mirror_backlog_files",
        "Files that await mirroring",
        it -> it.sum(link -> link.report().backlogFiles()));
    gauge(
        "skerry_mirror_backlog_bytes",
        "Bytes that await mirroring",
        it -> it.sum(link -> link.report().backlogBytes()));
    gauge(
        "skerry_mirror_conflicts",
        "Unresolved mirror conflicts",
        it -> it.sum(link -> link.report().conflicts()));
    gauge(
        "skerry_mirror_divergent_paths",
        "Paths that differ unexpectedly",
        it -> it.sum(link -> link.report().divergent()));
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
