package io.skerry.storage.server;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StartRefusedException;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// The node's figures in Prometheus' text format.
final class NodeMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collections = new JvmGcMetrics();

  NodeMetrics(TrafficCounters counters) {
    counter("skerry.storage.written", "Sealed bytes received", "bytes", counters.bytesWritten());
    counter("skerry.storage.read", "Sealed bytes sent", "bytes", counters.bytesRead());
    counter(
        "skerry.storage.passed.on",
        "Sealed bytes sent on to other nodes for writers",
        "bytes",
        counters.bytesPassedOn());
    counter("skerry.storage.chunks.written", "Chunks stored", "", counters.chunksWritten());
    counter("skerry.storage.chunks.fetched", "Chunks fetched", "", counters.chunksFetched());
    counter("skerry.storage.chunks.deleted", "Chunks deleted", "", counters.chunksDeleted());
    counter(
        "skerry.storage.checksum.mismatches",
        "Reads of the own disk that failed their checksum",
        "",
        counters.checksumMismatches());
    counter("skerry.storage.refusals", "Calls refused", "", counters.refusals());
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    collections.bindTo(registry);
  }

  private void counter(String name, String description, String unit, LongAdder adder) {
    counter(name, description, unit, List.of(adder));
  }

  /// Of several together.
  void counter(String name, String description, String unit, List<LongAdder> adders) {
    // The registry holds the object that it is given weakly, and the function for good.
    FunctionCounter.builder(name, this, _ -> adders.stream().mapToDouble(LongAdder::sum).sum())
        .description(description)
        .baseUnit(unit.isEmpty() ? null : unit) // an empty one would leave its mark in the name
        .register(registry);
  }

  void gauge(String name, String description, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble).description(description).register(registry);
  }

  /// What lies on all disks together, and their room.
  void describe(DiskSet disks) {
    gauge(
        "skerry.storage.chunks", "Chunks on disk, about", () -> disks.sum(RocksChunkStore::chunks));
    gauge(
        "skerry.storage.stored.bytes",
        "Bytes on disk, about",
        () -> disks.sum(RocksChunkStore::bytes));
    gauge(
        "skerry.storage.content.bytes",
        "Bytes that users have in the chunks on disk, before compression",
        () -> disks.sum(RocksChunkStore::contentBytes));
    gauge("skerry.storage.disk.free.bytes", "Room left", () -> disks.space().freeBytes());
    gauge("skerry.storage.disk.capacity.bytes", "Room", () -> disks.space().capacityBytes());
    gauge("skerry.storage.disks.lost", "Disks that are left out", () -> disks.lost().size());
  }

  @Override
  public void close() {
    collections.close();
    registry.close();
  }

  /// Shows them over HTTP, beside the node's health.
  StatusPort serve(HostPort listen, Supplier<Map<String, Object>> health)
      throws StartRefusedException {
    try {
      return new StatusPort(listen, health, new JsonMapper()::writeValueAsString, registry::scrape);
    } catch (IOException e) {
      throw new StartRefusedException(
          "cannot listen on statusListen " + listen + ": " + e.getMessage(), e);
    }
  }
}
