package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// What of the time of a fetch counts as distance.
final class SourceLatenciesTest {
  private static final long MILLI = 1_000_000;

  private final SourceLatencies distances = new SourceLatencies();

  @Test
  void theQuickestAnswerCountsOnceForEachWindow() {
    distances.record("s1", 300 * MILLI);
    distances.record("s1", 80 * MILLI);
    distances.record("s1", 200 * MILLI);
    distances.record("s2", MILLI);
    assertEquals(80 * MILLI, distances.networkNanos("s1", 1));
    assertEquals(320 * MILLI, distances.networkNanos("s1", 16 << 20));
    assertEquals(0, distances.networkNanos("s2", 16 << 20));
  }

  @Test
  void aSourceThatTakesSecondsIsSlowRatherThanFar() {
    distances.record("s1", 9_000 * MILLI);
    assertEquals(400 * MILLI, distances.networkNanos("s1", 1));
  }
}
