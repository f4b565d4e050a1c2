package io.skerry.daemon.runtime;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/// The Prometheus metrics of one server, including the standard JVM metrics. Thread-safe.
///
/// Names are given as exported: snake case, in base units (`_bytes`, `_seconds`), and ending in
/// `_total` for counters. Values are read at each scrape. Register metrics at startup, because
/// docs/reference/metrics.md is generated from newly started servers.
public final class ServerMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry;
  private final JvmGcMetrics gc;
  private final Tags labels;

  private ServerMetrics(PrometheusMeterRegistry registry, JvmGcMetrics gc, Tags labels) {
    this.registry = registry;
    this.gc = gc;
    this.labels = labels;
  }

  public ServerMetrics() {
    this(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT), new JvmGcMetrics(), Tags.empty());
    gc.bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
  }

  /// Returns a view that adds a label to the metrics registered through it. Do not close the view.
  public ServerMetrics withLabel(String name, String value) {
    return new ServerMetrics(registry, gc, labels.and(name, value));
  }

  /// Registers a value that can rise and fall.
  public void gauge(String name, String help, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble).description(help).tags(labels).register(registry);
  }

  /// Registers a gauge whose series come and go.
  ///
  /// @return replaces all series, given the value for each set of labels
  public Consumer<Map<Map<String, String>, Double>> multiGauge(String name, String help) {
    MultiGauge gauge = MultiGauge.builder(name).description(help).tags(labels).register(registry);
    return series -> {
      List<MultiGauge.Row<?>> rows = new ArrayList<>();
      series.forEach((tags, value) -> rows.add(MultiGauge.Row.of(tags(tags), value)));
      gauge.register(rows, /* overwrite= */ true);
    };
  }

  private static Tags tags(Map<String, String> values) {
    return Tags.of(
        values.entrySet().stream().map(it -> Tag.of(it.getKey(), it.getValue())).toList());
  }

  /// Registers a value that only increases.
  public void counter(String name, String help, DoubleSupplier value) {
    // Micrometer references the state object weakly, so use one that outlives the counter.
    FunctionCounter.builder(name, registry, _ -> value.getAsDouble())
        .description(help)
        .tags(labels)
        .register(registry);
  }

  /// Returns all metrics in the Prometheus text format.
  public String scrape() {
    return registry.scrape();
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }
}
