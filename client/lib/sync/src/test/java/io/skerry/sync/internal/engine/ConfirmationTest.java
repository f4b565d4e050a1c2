package io.skerry.sync.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.MassDeletion;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a decision on a mass deletion covers.
class ConfirmationTest extends TwoClientFixture {
  @BeforeEach
  void fill() throws IOException {
    for (int i = 0; i < 30; i++) {
      laptop.disk.write("junk/" + i, "junk " + i);
    }
    for (int i = 0; i < 25; i++) {
      laptop.disk.write("work/" + i, "work " + i);
    }
    converge();
  }

  private static Set<String> trees(SyncReport report) {
    return report.problems().stream()
        .map(problem -> problem.kind() + " " + problem.path().split("/", -1)[0])
        .collect(Collectors.toSet());
  }

  private void holdJunk() throws IOException {
    laptop.disk.delete("junk");
    assertEquals(Set.of("DELETION junk"), trees(laptop.trySync()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"confirm", "restore", "flag", "unattended"})
  void aDecisionDoesNotCoverALaterDeletion(String decision) throws IOException {
    holdJunk();
    cluster.delete("work");
    if (decision.equals("unattended")) {
      for (Scan scan : Scan.values()) {
        assertEquals(Set.of("DELETION junk", "QUEUED work"), trees(laptop.pair.sync(scan)));
      }
    }
    laptop.restart(laptop.options);
    SyncReport report =
        switch (decision) {
          case "restore" -> laptop.pair.restoreDeletions();
          case "flag" -> laptop.pair.syncOnce(MassDeletion.CONFIRM);
          default -> laptop.pair.confirm();
        };
    assertEquals(Set.of("DELETION work"), trees(report));
    assertEquals(decision.equals("restore"), cluster.entry("junk/0").isFile());
    assertTrue(laptop.disk.entry("work/0").isFile() && cluster.entry("work").isAbsent());
    assertTrue(laptop.pair.confirm().isComplete());
    assertTrue(laptop.disk.entry("work").isAbsent());
  }

  @Test
  void aConfirmationCoversEverythingThatTheUserHasSeen() throws IOException {
    holdJunk();
    cluster.delete("work");
    assertEquals(
        Set.of("DELETION junk", "DELETION work"), trees(laptop.pair.syncOnce(MassDeletion.HOLD)));
    assertTrue(laptop.pair.confirm().isComplete());
    assertEquals(INITIAL, laptop.disk.contents());
  }

  @Test
  void onlyTheFlagApprovesADeletionInAdvance() throws IOException {
    laptop.disk.delete("junk");
    assertEquals(Set.of("DELETION junk"), trees(laptop.pair.confirm()));
    assertTrue(laptop.pair.syncOnce(MassDeletion.CONFIRM).isComplete());
    assertTrue(desktop.pair.syncOnce(MassDeletion.CONFIRM).isComplete());
    assertTrue(desktop.disk.entry("junk").isAbsent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void heldDeletionsDoNotHoldUnrelatedOnes(boolean gradual) throws IOException {
    for (int i = 0; gradual && i < 30; i++) {
      laptop.disk.delete("junk/" + i);
      laptop.pair.sync(Scan.CHANGES);
    }
    laptop.disk.delete("junk");
    laptop.trySync();
    laptop.disk.delete("f");
    cluster.delete("work/3");
    SyncReport report = laptop.trySync();
    assertTrue(cluster.entry("f").isAbsent() && laptop.disk.entry("work/3").isAbsent());
    assertTrue(cluster.entry("junk/29").isFile());
    assertFalse(report.isComplete());
    assertTrue(report.problems().stream().map(Problem::path).allMatch(it -> it.startsWith("junk")));
  }
}
