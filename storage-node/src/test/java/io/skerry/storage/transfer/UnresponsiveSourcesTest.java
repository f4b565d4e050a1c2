package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnresponsiveSourcesTest {
  private static final List<String> SOURCES = List.of("s1", "s2");
  private long now;
  private final UnresponsiveSources sources = new UnresponsiveSources(() -> now);

  @Test
  void onlyOneFetchProbesUnresponsiveSource() {
    sources.markUnresponsive("s1");
    assertEquals(SOURCES.reversed(), sources.prioritize(SOURCES, it -> it));
    now += Duration.ofSeconds(30).toNanos();
    assertEquals(SOURCES, sources.prioritize(SOURCES, it -> it));
    assertEquals(SOURCES.reversed(), sources.prioritize(SOURCES, it -> it));
    sources.markResponsive("s1");
    assertEquals(SOURCES, sources.prioritize(SOURCES, it -> it));
  }
}
