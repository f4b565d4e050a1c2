package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// Tests the estimate of how much of a fetch's duration is network latency.
final class SourceLatenciesTest {
  private static final long MILLI = 1_000_000;

  private final SourceLatencies latencies = new SourceLatencies();

  @Test
  void minimumLatencyCountsOncePerWindow() {
    latencies.record("s1", 300 * MILLI);
    latencies.record("s1", 80 * MILLI);
    latencies.record("s1", 200 * MILLI);
    latencies.record("s2", MILLI);
    assertEquals(80 * MILLI, latencies.networkNanos("s1", 1));
    assertEquals(320 * MILLI, latencies.networkNanos("s1", 16 << 20));
    assertEquals(0, latencies.networkNanos("s2", 16 << 20));
  }

  @Test
  void latencyEstimateIsCapped() {
    latencies.record("s1", 9_000 * MILLI);
    assertEquals(400 * MILLI, latencies.networkNanos("s1", 1));
  }
}
