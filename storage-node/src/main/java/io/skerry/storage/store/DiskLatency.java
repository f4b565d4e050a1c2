package io.skerry.storage.store;

import io.skerry.transport.metrics.LatencyHistogram;

/// The durations of one disk's successful operations. Thread-safe.
///
/// @param read reading consecutive blocks, possibly from the page cache
/// @param write appending one block to a segment
/// @param sync making a group commit or a segment durable
public record DiskLatency(LatencyHistogram read, LatencyHistogram write, LatencyHistogram sync) {
  DiskLatency() {
    this(new LatencyHistogram(), new LatencyHistogram(), new LatencyHistogram());
  }
}
