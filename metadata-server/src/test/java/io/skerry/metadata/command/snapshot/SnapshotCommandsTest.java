package io.skerry.metadata.command.snapshot;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.health.NamespaceActivityReport;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the names, permissions, limits, locks and schedules of snapshots.
class SnapshotCommandsTest {
  /// A Sunday.
  private static final Instant START = Instant.parse("2030-01-06T22:30:00Z");

  private static final Name A = new Name("a");
  private static final Name B = new Name("b");

  private final MetadataFixture fixture = new MetadataFixture();

  private static long millis(long hours) {
    return START.plus(Duration.ofHours(hours)).toEpochMilli();
  }

  private CreateSnapshot create(Caller caller, String name) {
    return new CreateSnapshot(fixture.tick(), caller, NAMESPACE, new Name(name));
  }

  private static LockSnapshot lock(Caller caller, Name name, long hours) {
    return new LockSnapshot(millis(0), caller, NAMESPACE, name, millis(hours));
  }

  private void set(NamespaceSettings update) {
    fixture.runOk(NamespaceUpdates.of(ADMIN, "demo", update));
  }

  private Namespace namespace() {
    return fixture.store().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private List<Snapshot> snapshots() {
    return RestorePointLookup.snapshots(fixture.store(), NAMESPACE).reversed();
  }

  private void assertNames(String... expected) {
    assertEquals(List.of(expected), snapshots().stream().map(it -> it.name().value()).toList());
  }

  /// Also checks that `hasWork` predicts the effect, and that one run leaves no work.
  private void maintainAt(long hours) {
    MaintainSnapshots command = new MaintainSnapshots(millis(hours) * 1_000_000, NAMESPACE);
    List<Snapshot> before = snapshots();
    boolean hasWork = command.hasWork(fixture.store(), namespace());
    fixture.runOk(command);
    assertEquals(hasWork, !before.equals(snapshots()));
    assertFalse(command.hasWork(fixture.store(), namespace()));
  }

  private List<HealthNotice> healthAt(long hours) {
    NamespaceActivityReport report =
        new NamespaceActivityReport(Instant.ofEpochMilli(millis(hours)));
    report.add(fixture.store(), namespace());
    return report.activities();
  }

  @Test
  void rejectsUnknownDuplicateAndReservedNames() {
    fixture.runOk(create(ALICE, "a"));
    fixture.assertRejected(ErrorCode.NOT_FOUND, new DeleteSnapshot(ALICE, NAMESPACE, B));
    fixture.assertRejected(ErrorCode.NOT_FOUND, lock(ADMIN, B, 1));
    fixture.runOk(new RenameSnapshot(ALICE, NAMESPACE, A, B));
    fixture.runOk(create(ALICE, "a"));
    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, create(ALICE, "b"));
    fixture.assertRejected(ErrorCode.ALREADY_EXISTS, new RenameSnapshot(ALICE, NAMESPACE, A, B));
    for (String name : List.of("@1", "mirror-1", "auto-daily-2030-01-07", "two\nlines")) {
      fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, create(ALICE, name));
      fixture.assertRejected(
          ErrorCode.INVALID_ARGUMENT, new RenameSnapshot(ALICE, NAMESPACE, A, new Name(name)));
    }
    assertNames("b", "a");
  }

  @Test
  void changesNeedTheOwnerRole() {
    fixture.runOk(create(ADMIN, "a"));
    List<Command> changes =
        List.of(
            create(BOB, "c"),
            new RenameSnapshot(BOB, NAMESPACE, A, B),
            new DeleteSnapshot(BOB, NAMESPACE, B));
    changes.forEach(it -> fixture.assertRejected(ErrorCode.PERMISSION_DENIED, it));
    fixture.runOk(state -> {
      state.put(namespace().withRoles(Roles.OPEN.withUser(BOB.uid(), NamespaceRole.OWNER)));
      return Outcome.done();
    });
    changes.forEach(fixture::runOk);
    assertNames("c");
  }

  @Test
  void retryDoesNotRecreateADeletedSnapshot() {
    Optional<RequestKey> key = Optional.of(new RequestKey(fixture.openSession(ALICE), 1, 0, 0));
    Outcome first = fixture.submit(new Submission(ALICE, key, create(ALICE, "a")));
    fixture.runOk(new DeleteSnapshot(ALICE, NAMESPACE, A));
    assertEquals(first, fixture.submit(new Submission(ALICE, key, create(ALICE, "a"))));
    assertNames();
  }

  @Test
  void lockBindsEveryoneAndCanOnlyBeExtended() {
    fixture.runOk(create(ALICE, "a"));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, lock(ALICE, A, 2));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, lock(ADMIN, A, 0));
    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, lock(ADMIN, A, 1_000_000));
    fixture.runOk(lock(ADMIN, A, 2));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, lock(ADMIN, A, 1));
    fixture.runOk(lock(ADMIN, A, 3));
    maintainAt(2);
    for (Caller caller : List.of(ALICE, ADMIN)) {
      fixture.assertRejected(ErrorCode.NOT_PERMITTED, new DeleteSnapshot(caller, NAMESPACE, A));
      fixture.assertRejected(ErrorCode.NOT_PERMITTED, new RenameSnapshot(caller, NAMESPACE, A, B));
    }
    maintainAt(3);
    fixture.runOk(new DeleteSnapshot(ALICE, NAMESPACE, A));
  }

  @Test
  void eachScheduleKeepsItsNewestPeriods() {
    set(
        NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_HOURLY, 2)
            .with(NamespaceSetting.SNAPSHOTS_DAILY, 1)
            .with(NamespaceSetting.SNAPSHOTS_WEEKLY, 2));
    for (int hour : List.of(0, 0, 1, 2, 2, 3)) {
      maintainAt(hour);
    }
    assertNames(
        "auto-weekly-2029-12-31",
        "auto-hourly-2030-01-07-0000",
        "auto-daily-2030-01-07",
        "auto-weekly-2030-01-07",
        "auto-hourly-2030-01-07-0100");
  }

  @Test
  void clockJumpNeitherExpiresSnapshotsNorStopsTheSchedule() {
    set(NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 2));
    maintainAt(0);
    maintainAt(365 * 24);
    maintainAt(0);
    assertNames("auto-daily-2030-01-06", "auto-daily-2031-01-06");
    maintainAt(24);
    maintainAt(48);
    assertNames("auto-daily-2030-01-07", "auto-daily-2030-01-08");
  }

  @Test
  void retentionSkipsManualRenamedAndLockedSnapshots() {
    fixture.runOk(create(ALICE, "a"));
    set(NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 1));
    maintainAt(0);
    fixture.runOk(new RenameSnapshot(ADMIN, NAMESPACE, snapshots().getLast().name(), B));
    maintainAt(24);
    fixture.runOk(lock(ADMIN, snapshots().getLast().name(), 100));
    maintainAt(48);
    set(NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 0));
    maintainAt(99);
    assertNames("a", "b", "auto-daily-2030-01-07");
    maintainAt(100);
    assertNames("a", "b");
  }

  @Test
  void scheduleRotatesButCannotGrowAtTheSnapshotLimit() {
    set(NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 1));
    maintainAt(0);
    for (int i = 1; i < SnapshotRules.MAX_SNAPSHOTS; i++) {
      fixture.runOk(create(ALICE, "s" + i));
    }
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, create(ALICE, "a"));
    maintainAt(24);
    set(NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 2));
    maintainAt(48);
    assertEquals("auto-daily-2030-01-07", snapshots().getLast().name().value());
    assertEquals(NoticeCode.SNAPSHOTS_SKIPPED, healthAt(48).getFirst().code());
    assertTrue(healthAt(48).getFirst().description().contains("1024 snapshots"));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        NamespaceUpdates.of(
            ADMIN, "demo", NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_HOURLY, 999)));
  }

  @Test
  void administratorsAreExemptFromTheHistoryLimit() {
    fixture.createFile(ALICE, "file", 0644);
    set(NamespaceSettings.of(NamespaceSetting.HISTORY_ROWS, 1L));
    fixture.runOk(create(ALICE, "a"));
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, MetadataFixture.at("file")));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, create(ALICE, "b"));
    fixture.runOk(create(ADMIN, "b"));
  }

  @Test
  void historyLimitRefusesNewSnapshotsAndKeepsOldOnes() {
    fixture.createFile(ALICE, "file", 0644);
    set(
        NamespaceSettings.of(NamespaceSetting.SNAPSHOTS_DAILY, 1)
            .with(NamespaceSetting.HISTORY_ROWS, 1L));
    maintainAt(0);
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, MetadataFixture.at("file")));
    fixture.assertRejected(ErrorCode.QUOTA_EXCEEDED, create(ALICE, "a"));
    maintainAt(24);
    assertNames("auto-daily-2030-01-06");
    assertTrue(healthAt(24).getFirst().description().contains("history-rows"));
    set(NamespaceSettings.of(NamespaceSetting.HISTORY_ROWS, 0L));
    assertEquals(List.of(), healthAt(24));
    maintainAt(24);
    assertNames("auto-daily-2030-01-07");
  }
}
