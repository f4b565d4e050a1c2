package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// What of the time of a fetch counts as distance.
final class SourceLatenciesTest {
  private static final long MILLI = 1_000_000;

  private final SourceLatencies distances = new SourceLatencies();

  @Test
  void theQuickestAnswerCountsOnceForEachWindow() {
    distances.answered("s1", 300 * MILLI);
    distances.answered("s1", 80 * MILLI);
    distances.answered("s1", 200 * MILLI);
    distances.answered("s2", MILLI);
    assertEquals(80 * MILLI, distances.lineNanos("s1", 1));
    assertEquals(320 * MILLI, distances.lineNanos("s1", 16 << 20));
    assertEquals(0, distances.lineNanos("s2", 16 << 20));
  }

  @Test
  void aSourceThatTakesSecondsIsSlowRatherThanFar() {
    distances.answered("s1", 9_000 * MILLI);
    assertEquals(400 * MILLI, distances.lineNanos("s1", 1));
  }
}
