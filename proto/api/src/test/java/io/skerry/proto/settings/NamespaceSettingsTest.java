package io.skerry.proto.settings;

import static io.skerry.proto.settings.NamespaceSetting.ASYNC_SITES;
import static io.skerry.proto.settings.NamespaceSetting.ERASURE_CODING;
import static io.skerry.proto.settings.NamespaceSetting.ERASURE_CODING_AFTER;
import static io.skerry.proto.settings.NamespaceSetting.QUOTA_BYTES;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_DAILY;
import static io.skerry.proto.settings.NamespaceSetting.SNAPSHOTS_HOURLY;
import static io.skerry.proto.settings.NamespaceSetting.TRASH;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS;
import static io.skerry.proto.settings.NamespaceSetting.VERSIONS_MAX_AGE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceSettingsTest {
  private static void assertRefused(String expected, Executable action) {
    String message = assertThrows(IllegalArgumentException.class, action).getMessage();
    assertTrue(String.valueOf(message).contains(expected), message);
  }

  @Test
  void everyDefaultIsValidAndRoundTrips() {
    for (NamespaceSetting<?> setting : NamespaceSetting.all()) {
      assertEquals(setting, NamespaceSetting.named(setting.name()));
      assertEquals(setting.defaultValue(), setting.parse(setting.defaultText()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "replicas, 10, replicas must be 1 to 9",
    "quota-bytes, 0, a limit must be positive",
    "versions-max-age, 0s, a limit must be positive",
    "quota-inodes, 5MiB, invalid count",
    "trash, 1500ms, whole number of seconds",
    "trash, 3651d, ten years",
    "inline-threshold, 5G, must be 0 to 65536",
    "compression, lz4, expected compression=zstd|none",
    "voters, 'a,,b', invalid server list",
    "verions, 3, did you mean"
  })
  void refusesInvalidText(String name, String text, String expected) {
    assertRefused(expected, () -> NamespaceSettings.parse(Map.of(name, text)));
  }

  @Test
  void refusesValuesThatTheirTextWouldChange() {
    assertRefused("cannot be set", NamespaceSettings.of(ASYNC_SITES, List.of("a,b"))::requireValid);
    assertRefused("whole number", NamespaceSettings.of(TRASH, Duration.ofNanos(1))::requireValid);
    assertRefused("negative", NamespaceSettings.of(QUOTA_BYTES, -1L)::requireValid);
  }

  @Test
  void ignoresWhatOnlyANewerServerKnows() {
    Map<String, String> reported = Map.of("trash", "7d", "color", "red", "compression", "lz4");
    assertEquals(
        NamespaceSettings.of(TRASH, Duration.ofDays(7)), NamespaceSettings.parseKnown(reported));
  }

  @Test
  void disablingAFeatureResetsItsDependentSettings() {
    NamespaceSettings current =
        NamespaceSettings.parse(Map.of("erasure-coding", "rs-4-2", "erasure-coding-after", "1d"));
    NamespaceSettings next =
        current.updatedBy(NamespaceSettings.of(ERASURE_CODING, Optional.empty()).with(VERSIONS, 0));
    assertEquals(Duration.ofHours(1), next.get(ERASURE_CODING_AFTER));
    assertEquals(Duration.ZERO, next.get(VERSIONS_MAX_AGE));
    assertRefused(
        "requires versions",
        () -> next.updatedBy(NamespaceSettings.of(VERSIONS_MAX_AGE, Duration.ofDays(1))));
  }

  @Test
  void limitsTheSumOfTheSchedules() {
    NamespaceSettings current = NamespaceSettings.of(SNAPSHOTS_HOURLY, 1000);
    assertRefused("in total", () -> current.updatedBy(NamespaceSettings.of(SNAPSHOTS_DAILY, 1)));
  }
}
