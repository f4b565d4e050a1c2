package io.skerry.cli.mount;

import io.skerry.client.Skerry;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.fuse.protocol.Statistics;
import java.util.Locale;
import java.util.Map;

/// Defines the metrics of a mount.
public record MountMetrics(Skerry skerry, Statistics requests) {
  public void bind(ServerMetrics metrics) {
    var table =
        metrics.table(
            () -> requests.operations().entrySet(),
            it -> Map.of("operation", it.getKey().toLowerCase(Locale.ROOT)));
    table.counter(
        "skerry_mount_requests_total",
        "FUSE requests, including failed ones.",
        it -> (double) it.getValue().latency().count());
    table.counters(
        "skerry_mount_errors_total",
        "Failed FUSE requests.",
        "errno",
        it -> it.getValue().errors());
    table.histogram(
        "skerry_mount_request_duration_seconds",
        "Time to handle a FUSE request. For setlkw, it includes waiting for the lock.",
        it -> it.getValue().latency());
    metrics.counter(
        "skerry_mount_read_bytes_total",
        "File data read by the kernel, which excludes page cache hits.",
        requests::bytesRead);
    metrics.counter(
        "skerry_mount_written_bytes_total",
        "File data written by the kernel.",
        requests::bytesWritten);
    metrics.gauge(
        "skerry_mount_credentials_expiry_timestamp_seconds",
        "Unix time at which the mount's certificate or access token expires.",
        () -> (double) skerry.credentialsExpireAt().getEpochSecond());
    bindCaches(metrics.withLabel("result", "hit"), metrics.withLabel("result", "miss"));
  }

  private void bindCaches(ServerMetrics hits, ServerMetrics misses) {
    String metadata = "skerry_mount_metadata_cache_requests_total";
    String metadataHelp = "Lookups in the metadata cache, by result: hit or miss.";
    hits.counter(metadata, metadataHelp, () -> (double) skerry.metadataCache().hits());
    misses.counter(metadata, metadataHelp, () -> (double) skerry.metadataCache().misses());
    String content = "skerry_mount_content_cache_bytes_total";
    String contentHelp = "Data requested from the cache on local disk, by result: hit or miss.";
    hits.counter(content, contentHelp, () -> (double) skerry.contentCache().hitBytes());
    misses.counter(content, contentHelp, () -> (double) skerry.contentCache().missedBytes());
  }
}
