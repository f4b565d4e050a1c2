package io.skerry.metadata.rules.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class VersionThinningTest {
  private static final long HOUR = Duration.ofHours(1).toNanos();

  /// When each version was replaced, newest first.
  private final List<Long> versions = new ArrayList<>();

  private void save(long nanos) {
    versions.addFirst(nanos);
    if (versions.size() > 100) {
      versions.removeAll(
          VersionThinning.surplus(versions, 100).stream().map(versions::get).toList());
    }
  }

  @Test
  void aMonthOfAutosaveLeavesVersionsOfEveryAge() {
    long end = 30 * 24 * HOUR;
    for (long nanos = 0; nanos <= end; nanos += HOUR / 60) {
      save(nanos);
      assertTrue(versions.size() <= 100);
    }
    assertEquals(end - 49 * HOUR / 60, versions.get(49));
    for (int hours : List.of(1, 3, 8, 24, 72, 240)) {
      assertTrue(
          versions.stream()
              .anyMatch(it -> end - it >= hours * HOUR && end - it < 2L * hours * HOUR),
          hours + " hours");
    }
  }

  @Test
  void noBurstOfSavesDisplacesTheContentBeforeIt() {
    for (int day = 0; day < 20; day++) {
      save(day * 24L * HOUR);
    }
    long burst = 20 * 24 * HOUR;
    for (int i = 0; i < 5_000; i++) {
      save(burst + i * 1_000_000L);
    }
    assertEquals(21, versions.stream().filter(it -> it <= burst).count());
  }

  @Test
  void aLowCountKeepsTheNewest() {
    assertEquals(List.of(2, 3), VersionThinning.surplus(List.of(9L, 8L, 7L, 0L), 2));
  }
}
