package io.skerry.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.error.SkerryException;
import io.skerry.mirror.rounds.RecoveryPoints;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.sync.Problem;
import io.skerry.sync.Side;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Both sides start at the recovery point 5. New snapshots are numbered from 101.
final class RecoveryPointsTest {
  private static final SyncReport.Totals NOTHING = new SyncReport.Totals(0, 0, 0, 0, 0, 0);
  private static final SyncReport COMPLETE = new SyncReport(NOTHING, NOTHING, 0, 0, 0, List.of());
  private static final SyncReport INCOMPLETE =
      COMPLETE.withProblems(List.of(new Problem("file", Problem.Kind.ERROR, "unreadable", 0)));

  private FakeSide primary = new FakeSide(Role.PRIMARY, 1, 5);
  private final FakeSide replica = new FakeSide(Role.REPLICA, 1, 5);
  private final List<String> rounds = new ArrayList<>();

  private RecoveryPoints start() throws IOException {
    return new RecoveryPoints(FakeSide.link(primary, replica));
  }

  private void round(RecoveryPoints service, SyncReport result) throws IOException {
    service.advance(
        Side.LOCAL,
        (snapshot, common) -> {
          rounds.add(common.orElse("nothing") + " to " + snapshot);
          return result;
        });
  }

  @Test
  void aCompleteRoundAdvancesBothSidesAndReleasesOlderSnapshots() throws IOException {
    RecoveryPoints service = start();

    round(service, COMPLETE);
    round(service, COMPLETE);

    assertEquals(List.of("5 to 101", "101 to 102"), rounds);
    for (FakeSide side : List.of(primary, replica)) {
      assertEquals("102", side.recoveryPoint());
      assertEquals(Set.of("102"), side.snapshots);
    }
  }

  @Test
  void incompleteRoundsKeepTheRecoveryPointAndDoNotAccumulateSnapshots() throws IOException {
    RecoveryPoints service = start();

    for (int i = 0; i < 4; i++) {
      round(service, INCOMPLETE);
    }

    assertEquals("5 to 104", rounds.getLast());
    assertEquals("5", replica.recoveryPoint());
    assertEquals(Set.of("5", "103", "104"), primary.snapshots);
  }

  @ParameterizedTest
  @CsvSource({"true, 5", "false, 101"})
  void aCommonSnapshotSurvivesACrashAtEitherCommit(boolean atReplica, String common)
      throws IOException {
    (atReplica ? replica : primary).failNext("commitRecoveryPoint");
    assertThrows(SkerryException.class, () -> round(start(), COMPLETE));

    round(start(), COMPLETE);

    assertEquals(common + " to 102", rounds.getLast());
  }

  @Test
  void aPinnedRecoveryPointStaysOnBothSidesUntilItIsUnpinned() throws IOException {
    RecoveryPoints service = start();
    assertEquals("5", service.pin(Side.REMOTE));

    round(service, COMPLETE);
    round(service, COMPLETE);
    assertEquals(Set.of("5", "102"), primary.snapshots);
    assertEquals(Set.of("5", "102"), replica.snapshots);

    service.unpin();
    round(service, COMPLETE);
    assertEquals(Set.of("103"), primary.snapshots);
    assertEquals(Set.of("103"), replica.snapshots);
  }

  @Test
  void aSourceThatWasRolledBackDoesNotOverwriteItsReplica() {
    primary = new FakeSide(Role.PRIMARY, 1, 3);

    assertThrows(IOException.class, () -> round(start(), COMPLETE));

    assertEquals(List.of(), rounds);
    assertEquals("5", replica.recoveryPoint());
  }

  @Test
  void aRollbackJustBeforeTheSnapshotIsDetected() {
    primary.before.put(
        "createSnapshot",
        () -> {
          primary.snapshots.clear();
          primary.row = LinkModel.row(Role.PRIMARY, 1, 3);
        });

    assertThrows(IOException.class, () -> round(start(), COMPLETE));

    assertEquals(List.of(), rounds);
  }

  @Test
  void aPromotedSourceOverwritesOnlyAfterPreservingTheReplica() throws IOException {
    primary = new FakeSide(Role.PRIMARY, 2, 3);
    replica.failNext("create");
    assertThrows(SkerryException.class, () -> round(start(), COMPLETE));
    assertEquals(List.of(), rounds);

    round(start(), INCOMPLETE);
    assertEquals(1, replica.row.epoch());
    round(start(), COMPLETE);

    assertEquals(List.of("nothing to 102", "nothing to 103"), rounds);
    assertEquals(Set.of("before-resync-5"), replica.ordinarySnapshots.keySet());
    assertEquals(2, replica.row.epoch());
  }

  @Test
  void aUsersSnapshotWithTheSameNameDoesNotCountAsPreserving() {
    primary = new FakeSide(Role.PRIMARY, 2, 3);
    replica.ordinarySnapshots.put("before-resync-5", "mallory");

    assertThrows(SkerryException.class, () -> round(start(), COMPLETE));

    assertEquals(List.of(), rounds);
  }
}
