package io.skerry.transport.metrics;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// The cumulative latency and errors of one kind of request. Thread-safe.
public final class OperationStatistics {
  private final LatencyHistogram latency = new LatencyHistogram();
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();

  /// Returns the durations of all completed requests, including those that failed.
  public LatencyHistogram latency() {
    return latency;
  }

  /// @param code must come from a small, fixed set
  public void countError(String code) {
    errors.computeIfAbsent(code, key -> new LongAdder()).increment();
  }

  /// Returns the number of failed requests by error code.
  public Map<String, Long> errors() {
    Map<String, Long> counts = new TreeMap<>();
    errors.forEach((code, count) -> counts.put(code, count.sum()));
    return counts;
  }
}
