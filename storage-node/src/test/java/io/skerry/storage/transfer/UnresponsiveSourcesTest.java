package io.skerry.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnresponsiveSourcesTest {
  private static final List<String> GIVEN = List.of("s1", "s2");
  private long now;
  private final UnresponsiveSources sources = new UnresponsiveSources(() -> now);

  @Test
  void oneFetchAtATimeFindsOutWhetherASourceIsBack() {
    sources.markUnresponsive("s1");
    assertEquals(GIVEN.reversed(), sources.prioritize(GIVEN, it -> it));
    now += Duration.ofSeconds(30).toNanos();
    assertEquals(GIVEN, sources.prioritize(GIVEN, it -> it));
    assertEquals(GIVEN.reversed(), sources.prioritize(GIVEN, it -> it));
    sources.markResponsive("s1");
    assertEquals(GIVEN, sources.prioritize(GIVEN, it -> it));
  }
}
