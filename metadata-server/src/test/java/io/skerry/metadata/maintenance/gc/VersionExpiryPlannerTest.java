package io.skerry.metadata.maintenance.gc;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the enforcement of the version policy and the history limit.
final class VersionExpiryPlannerTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final VersionExpiryPlanner planner = new VersionExpiryPlanner(NAMESPACE);

  private void enforce(Optional<Instant> now) {
    for (int step = 0; step < 5; step++) {
      planner.next(fixture.store(), now).map(fixture::runOk).ifPresent(planner::completed);
    }
  }

  @Test
  void loweringTheCountTrimsFilesThatAreNotWrittenAgain() {
    files.save("a", 1, 2, 3, 4);
    files.save("b", 5, 6);
    enforce(Optional.empty());
    assertEquals(4, files.count());

    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 1));
    enforce(Optional.empty());
    assertEquals(2, files.count());
    files.assertHistory(ALICE, "a", 4, 3);

    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 0));
    enforce(Optional.empty());
    assertEquals(0, files.count());
  }

  @Test
  void ageCountsFromTheReplacementAndNeedsATrustedClock() {
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS_MAX_AGE, Duration.ofSeconds(60)));
    files.save("f", 1, 2);
    Instant between = Instant.ofEpochSecond(0, fixture.tick());
    files.save("f", 3);
    enforce(Optional.empty());
    files.assertHistory(ALICE, "f", 3, 2, 1);
    enforce(Optional.of(between.plusSeconds(60)));
    files.assertHistory(ALICE, "f", 3, 2);
  }

  @Test
  void evictionWaitsForReclamationAndStopsAtTheLimit() {
    files.save("f", 100, 101, 102, 103);
    files.set(NamespaceSettings.of(NamespaceSetting.HISTORY_BYTES, 250L));
    Instant now = Instant.ofEpochSecond(0, fixture.tick());
    enforce(Optional.of(now.plus(Duration.ofDays(6))));
    files.assertHistory(ALICE, "f", 103, 102, 101, 100);

    enforce(Optional.of(now.plus(Duration.ofDays(8))));
    files.settle();
    enforce(Optional.of(now.plus(Duration.ofDays(8))));
    files.assertHistory(ALICE, "f", 103, 102, 101);
  }

  @Test
  void theCountAppliesToEachAuthor() {
    files.save("f", 1, 2);
    for (int size = 3; size <= 5; size++) {
      files.save(BOB, "f", size);
    }
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 1));
    enforce(Optional.empty());
    files.assertHistory(ALICE, "f", 5, 4, 2);
    assertEquals(2, files.count());
  }
}
