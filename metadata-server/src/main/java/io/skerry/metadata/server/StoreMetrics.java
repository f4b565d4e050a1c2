package io.skerry.metadata.server;

import io.skerry.daemon.runtime.MetricTable;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.health.StoreHealth;
import java.util.List;
import java.util.Map;

/// Defines the gauges of each external store and of the backups in them.
record StoreMetrics(ServerMetrics metrics, HealthMetrics health) {
  void bind() {
    bindBackups();
    bindStores();
  }

  private void bindBackups() {
    metrics.gauge(
        "skerry_backup_last_complete_timestamp_seconds",
        "Time of the last backup with file data, or 0. NaN except on the root group leader.",
        () ->
            health.value(report ->
                report
                    .protection()
                    .lastBackup()
                    .map(it -> it.created().toEpochMilli() / 1e3)
                    .orElse(0.0)));
    metrics.gauge(
        "skerry_backup_unprotected_bytes",
        "Data that is neither mirrored nor in the last backup's store. NaN except on the root group"
            + " leader.",
        () -> health.value(report -> report.protection().unprotectedBytes()));
  }

  private void bindStores() {
    MetricTable<StoreHealth> table =
        metrics.table(
            () -> health.report().map(HealthCheck.Report::stores).orElse(List.of()),
            it -> Map.of("store", it.store().name()));
    table.gauge(
        "skerry_store_failing_servers",
        "Servers that cannot use the store. Root group leader only.",
        it -> it.failingServers().size());
    table.gauge(
        "skerry_store_backlog_bytes",
        "Data that is waiting to be uploaded. Root group leader only.",
        it -> (double) it.backlogBytes());
    table.gauge(
        "skerry_store_backlog_seconds",
        "Age of the oldest data that is waiting to be uploaded. Root group leader only.",
        it -> it.backlogAge().toMillis() / 1e3);
    table.gauge(
        "skerry_store_data_bytes",
        "Data of files and their history in the store, before compression. Root group leader only.",
        it -> (double) it.storedBytes());
    table.gauge(
        "skerry_store_only_copy_bytes",
        "Data that is stored nowhere else. Root group leader only.",
        it -> (double) it.onlyCopyBytes());
  }
}
