package io.skerry.cli.bench;

import java.util.Arrays;

/// Sorted operation latencies.
final class LatencySamples {
  private final long[] nanos;

  /// Merges per-thread arrays of latencies in nanoseconds.
  LatencySamples(long[][] unsorted) {
    nanos = Arrays.stream(unsorted).flatMapToLong(Arrays::stream).sorted().toArray();
  }

  /// Returns the latency in microseconds at a quantile between 0 and 1.
  double micros(double quantile) {
    return nanos.length == 0
        ? 0
        : nanos[(int) Math.min(nanos.length - 1.0, Math.floor(quantile * nanos.length))] / 1e3;
  }
}
