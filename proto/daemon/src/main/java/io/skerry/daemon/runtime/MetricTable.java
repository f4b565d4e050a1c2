package io.skerry.daemon.runtime;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.skerry.transport.metrics.LatencyHistogram;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Metrics with one series for each row of a changing collection, such as the namespaces. Each
/// scrape reads the rows once, so a series disappears with its row. Thread-safe.
public final class MetricTable<T> {
  private static final Logger LOG = LoggerFactory.getLogger(MetricTable.class);

  private final Supplier<? extends Collection<T>> source;
  private final Function<T, Map<String, String>> labeler;
  private final List<Function<Map<Labels, T>, MetricSnapshot>> columns =
      new CopyOnWriteArrayList<>();

  MetricTable(Supplier<? extends Collection<T>> source, Function<T, Map<String, String>> labeler) {
    this.source = source;
    this.labeler = labeler;
  }

  /// Adds a value that can rise and fall. A row whose value is NaN has no series.
  public void gauge(String name, String help, ToDoubleFunction<T> value) {
    columns.add(rows -> {
      var metric = GaugeSnapshot.builder().name(name).help(help);
      rows.forEach((labels, row) -> {
        double current = value.applyAsDouble(row);
        if (!Double.isNaN(current)) {
          metric.dataPoint(GaugeDataPointSnapshot.builder().labels(labels).value(current).build());
        }
      });
      return metric.build();
    });
  }

  /// Adds a value that only increases.
  public void counter(String name, String help, ToDoubleFunction<T> value) {
    columns.add(rows -> {
      var metric = counterBuilder(name, help);
      rows.forEach((labels, row) -> metric.dataPoint(count(labels, value.applyAsDouble(row))));
      return metric.build();
    });
  }

  /// Adds a counter with several series per row, which differ in one more label.
  public void counters(
      String name, String help, String label, Function<T, Map<String, Long>> values) {
    columns.add(rows -> {
      var metric = counterBuilder(name, help);
      for (var row : rows.entrySet()) {
        for (var value : values.apply(row.getValue()).entrySet()) {
          Labels labels = row.getKey().add(label, value.getKey());
          metric.dataPoint(count(labels, value.getValue().doubleValue()));
        }
      }
      return metric.build();
    });
  }

  private static CounterSnapshot.Builder counterBuilder(String name, String help) {
    return CounterSnapshot.builder().name(name.replaceFirst("_total$", "")).help(help);
  }

  private static CounterDataPointSnapshot count(Labels labels, double value) {
    return CounterDataPointSnapshot.builder().labels(labels).value(value).build();
  }

  /// Adds a histogram in seconds.
  public void histogram(String name, String help, Function<T, LatencyHistogram> value) {
    columns.add(rows -> {
      var metric = HistogramSnapshot.builder().name(name).help(help);
      rows.forEach((labels, row) -> metric.dataPoint(buckets(labels, value.apply(row))));
      return metric.build();
    });
  }

  private static HistogramDataPointSnapshot buckets(Labels labels, LatencyHistogram histogram) {
    return HistogramDataPointSnapshot.builder()
        .labels(labels)
        .classicHistogramBuckets(
            ClassicHistogramBuckets.of(LatencyHistogram.boundsSeconds(), histogram.bucketCounts()))
        .sum(histogram.sumNanos() / 1e9)
        .build();
  }

  /// Returns nothing after a failure, so that the scrape still delivers the other metrics.
  MetricSnapshots collect() {
    try {
      Map<Labels, T> rows = new HashMap<>();
      for (T row : source.get()) {
        Labels.Builder labels = Labels.builder();
        labeler.apply(row).forEach(labels::label);
        rows.put(labels.build(), row);
      }
      return new MetricSnapshots(columns.stream().map(column -> column.apply(rows)).toList());
    } catch (RuntimeException e) {
      LOG.warn("cannot collect some metrics", e);
      return new MetricSnapshots();
    }
  }
}
