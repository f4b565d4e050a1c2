package io.skerry.storage.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/// Simulates fetches in virtual time. Each incurs network latency and then queues at a bottleneck.
final class FetchConcurrencyTest {
  private static final int FETCHES = 500;

  private final FetchConcurrency concurrency = new FetchConcurrency(2, 32);
  private final Deque<Long> startTimes = new ArrayDeque<>();
  private long now;

  /// The result of one simulation.
  ///
  /// @param utilization fraction of time that the bottleneck was busy
  private record Run(double utilization, int maxConcurrency) {}

  @Test
  void slowNearbySourcesDoNotRaiseConcurrency() {
    assertEquals(2, run(0, 500).maxConcurrency());
  }

  @Test
  void saturatesHighLatencyLinkWithoutOvershoot() {
    assertTrue(run(80, 10).utilization() > 0.9, "during ramp-up");
    Run run = run(80, 10);
    assertTrue(run.utilization() > 0.99 && run.maxConcurrency() <= 10, run.toString());
  }

  @Test
  void concurrencyIsCapped() {
    assertEquals(32, run(400, 1).maxConcurrency());
  }

  @Test
  void concurrencyDropsWithBandwidth() {
    assertEquals(32, run(80, 1).maxConcurrency());
    assertTrue(run(80, 1_000).utilization() > 0.95);
    assertEquals(2, run(80, 1_000).maxConcurrency());
  }

  private Run run(long latency, long serviceTime) {
    long start = now;
    int maxConcurrency = 0;
    for (int i = 0; i < FETCHES; i++) {
      while (startTimes.size() < concurrency.limit()) {
        startTimes.add(now);
      }
      maxConcurrency = Math.max(maxConcurrency, startTimes.size());
      long fetchStart = startTimes.remove();
      now = Math.max(now, fetchStart + latency) + serviceTime;
      concurrency.onCompleted(now - fetchStart, latency);
    }
    return new Run((double) FETCHES * serviceTime / (now - start), maxConcurrency);
  }
}
