package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.model.namespace.Namespace;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests trash expiry under clock skew.
class TrashExpiryTest {
  private static final long HOUR = 3_600_000_000_000L;
  private static final long YEAR = 365 * 24 * HOUR;

  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);

  @BeforeEach
  void setUp() {
    trash.setRetention(3_600);
    fixture.createFile(ALICE, "a", 0644);
  }

  @Test
  void futureDatedEntriesExpireWithLaterEntries() {
    long now = fixture.tick();
    for (int i = 0; i < 600; i++) {
      removeAt(now + YEAR, "ahead" + i);
    }
    removeAt(now, "next");
    for (int i = 0; i < 700; i++) {
      removeAt(now + HOUR / 2, "young" + i);
    }
    removeAt(now + YEAR, "again");

    assertEquals(1_302, remainingAt(now + HOUR).size(), "no entry is provably expired");
    List<String> remaining = remainingAt(now + HOUR + 1);
    assertEquals(701, remaining.size());
    assertEquals("/young0", remaining.getLast());
    assertEquals(List.of("/again"), remainingAt(now + 2 * HOUR));
  }

  @Test
  void slowClockDoesNotExpireEntriesEarly() {
    long now = fixture.tick();
    removeAt(now, "right");
    removeAt(now - YEAR, "behind");

    assertEquals(List.of("/behind", "/right"), remainingAt(now - YEAR + HOUR / 2));
    assertEquals(List.of("/behind", "/right"), remainingAt(now + HOUR / 2));
  }

  private void removeAt(long nanos, String name) {
    fixture.createFile(ALICE, name, 0644);
    fixture.runOk(new DeleteTree(nanos, ALICE, at(name)));
  }

  /// Runs the expiry steps due at `nanos` and returns the remaining paths, newest first.
  private List<String> remainingAt(long nanos) {
    Namespace namespace = fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
    for (int step = 0; step < 3; step++) {
      ExpireTrash.nextStep(fixture.store(), namespace, nanos).ifPresent(fixture::runOk);
    }
    return trash.list(ADMIN, "");
  }
}
