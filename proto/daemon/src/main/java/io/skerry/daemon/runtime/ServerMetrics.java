package io.skerry.daemon.runtime;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.skerry.transport.security.MutualTls;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// The Prometheus metrics of one process, including the standard JVM metrics. Thread-safe.
///
/// Names are given as exported: snake case, in base units (`_bytes`, `_seconds`), and ending in
/// `_total` for counters. Values are read at each scrape. `MetricsReferenceTest` generates
/// docs/reference/metrics.md, and must create a row for every [#table].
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

  /// Starts a set of metrics whose series come and go. Labels from [#withLabel] do not apply.
  ///
  /// @param labels returns the labels that identify a row
  public <T> MetricTable<T> table(
      Supplier<? extends Collection<T>> rows, Function<T, Map<String, String>> labels) {
    MetricTable<T> table = new MetricTable<>(rows, labels);
    MultiCollector collector = table::collect;
    registry.getPrometheusRegistry().register(collector);
    return table;
  }

  /// Registers the expiry times of the server's current credentials.
  public void bindCertificates(MutualTls tls) {
    String name = "skerry_certificate_expiry_timestamp_seconds";
    String help = "Unix time at which a certificate expires: server (its own) or ca (the newest).";
    withLabel("certificate", "server").gauge(name, help, () -> expiry(tls.chain().getFirst()));
    withLabel("certificate", "ca").gauge(name, help, () -> expiry(tls.trust().newest()));
  }

  private static double expiry(X509Certificate certificate) {
    return (double) certificate.getNotAfter().toInstant().getEpochSecond();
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
