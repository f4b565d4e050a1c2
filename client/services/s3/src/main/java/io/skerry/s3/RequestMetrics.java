package io.skerry.s3;

import io.skerry.daemon.runtime.MetricTable;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.s3.wire.Exchange;
import io.skerry.transport.metrics.LatencyHistogram;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts requests by operation. Thread-safe.
final class RequestMetrics {
  private final Map<String, Row> rows = new ConcurrentHashMap<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  private record Row(String operation, LatencyHistogram latency, Map<String, Long> errors) {}

  /// Records a request that has just ended.
  ///
  /// @param error the S3 error code; empty after a success
  void record(String operation, String error, long startNanos, Exchange exchange) {
    Row row =
        rows.computeIfAbsent(
            operation, it -> new Row(it, new LatencyHistogram(), new ConcurrentHashMap<>()));
    row.latency.recordSince(startNanos);
    if (!error.isEmpty()) {
      row.errors.merge(error, 1L, Long::sum);
    }
    receivedBytes.add(exchange.receivedBytes());
    sentBytes.add(exchange.sentBytes());
  }

  void bind(ServerMetrics metrics) {
    MetricTable<Row> table = metrics.table(rows::values, it -> Map.of("operation", it.operation));
    table.counter(
        "skerry_s3_requests_total",
        "Completed S3 requests, including failed ones.",
        it -> (double) it.latency.count());
    table.counters(
        "skerry_s3_errors_total", "Failed S3 requests, by S3 error code.", "code", Row::errors);
    table.histogram(
        "skerry_s3_request_duration_seconds",
        "Duration of S3 requests, including the transfer of their bodies.",
        Row::latency);
    metrics.counter(
        "skerry_s3_received_bytes_total",
        "Bytes in the bodies of completed S3 requests.",
        receivedBytes::doubleValue);
    metrics.counter(
        "skerry_s3_sent_bytes_total",
        "Bytes in the bodies of completed S3 responses.",
        sentBytes::doubleValue);
  }
}
