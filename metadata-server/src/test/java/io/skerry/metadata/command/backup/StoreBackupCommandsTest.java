package io.skerry.metadata.command.backup;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the life cycle and retention of backups to external stores.
class StoreBackupCommandsTest {
  private static final ExternalStore STORE =
      new ExternalStore(1, "cold", "file:/cold", "", "", "b", false);

  private final MetadataFixture fixture = new MetadataFixture();

  StoreBackupCommandsTest() {
    put(STORE);
  }

  private void put(Row row) {
    fixture.store().commit(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }

  private long begin(Caller caller, long nowMillis, long untilMillis) {
    return fixture
        .runOk(new BeginStoreBackup(nowMillis, caller, STORE.id(), untilMillis))
        .ids()
        .getFirst();
  }

  private long finish(long id, long nowMillis) {
    fixture.runOk(new SetBackupPhase(id, Backup.Phase.SCANNING));
    fixture.runOk(new CompleteStoreBackup(nowMillis, id));
    return id;
  }

  private long scheduledMetadataBackup() {
    long id = fixture.runOk(new BeginBackup(0, Caller.SERVICE, 1)).ids().getFirst();
    fixture.runOk(new CompleteScheduledBackup(id, 1, "m1:/file"));
    return id;
  }

  private List<Long> retained() {
    return fixture.store().all(Backup.class).stream().map(Backup::id).toList();
  }

  @Test
  void lastCompleteBackupIsReleasedOnlyWithAConfirmation() {
    long older = finish(begin(ADMIN, 1, Backup.NEVER), 2);
    long damaged = finish(begin(ADMIN, 3, Backup.NEVER), 4);
    fixture.runOk(new RecordBackupCheck(damaged, /* damaged= */ true));
    long metadata = scheduledMetadataBackup();
    long unfinished = begin(ADMIN, 5, Backup.NEVER);
    fixture.assertRejected(ErrorCode.UNCONFIRMED, new ReleaseBackup(ADMIN, older));

    finish(unfinished, 6);
    for (long id : List.of(older, damaged, metadata)) {
      fixture.runOk(new ReleaseBackup(ADMIN, id));
    }
    fixture.assertRejected(ErrorCode.UNCONFIRMED, new ReleaseBackup(ADMIN, unfinished));
    fixture.runOk(new ReleaseBackup(ADMIN, unfinished, /* confirmed= */ true));
    assertEquals(List.of(), retained());
  }

  @Test
  void backupInAnotherStoreDoesNotReplaceTheLastOne() {
    put(new Counter(Counter.Kind.BACKUP_KEEP, 0, 1));
    long remote = finish(begin(Caller.SERVICE, 1, Backup.NEVER), 2);
    put(new ExternalStore(2, "own-disk", "file:/own", "", "", "a", false));
    long local = 0;
    for (int day = 3; day < 6; day++) {
      var begun = fixture.runOk(new BeginStoreBackup(day, Caller.SERVICE, 2, Backup.NEVER));
      local = finish(begun.ids().getFirst(), day);
    }

    assertEquals(List.of(remote, local), retained());
    fixture.assertRejected(ErrorCode.UNCONFIRMED, new ReleaseBackup(ADMIN, remote));
  }

  @Test
  void lastCompleteBackupDoesNotExpire() {
    long older = finish(begin(ADMIN, 1, 10), 2);
    finish(begin(ADMIN, 3, 10), 4);
    long metadata = scheduledMetadataBackup();

    List<Backup> expired = Backup.expired(fixture.store().all(Backup.class), 1_000);
    assertEquals(List.of(older, metadata), expired.stream().map(Backup::id).toList());
  }

  @Test
  void requestJoinsABackupOnlyUntilItsScanBegins() {
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new BeginStoreBackup(1, ALICE, 1, 1));
    long first = begin(ADMIN, 1, Backup.NEVER);
    assertEquals(first, begin(ADMIN, 2, 102));
    assertNotEquals(first, begin(Caller.SERVICE, 2, Backup.NEVER));
    fixture.assertRejected(ErrorCode.NOT_FOUND, new CompleteStoreBackup(3, first));
    fixture.assertRejected(ErrorCode.NOT_FOUND, new CompleteBackup(ADMIN, first, 1));

    fixture.runOk(new SetBackupPhase(first, Backup.Phase.SCANNING));
    assertNotEquals(first, begin(ADMIN, 3, Backup.NEVER));
    fixture.runOk(new CompleteStoreBackup(500, first));
    fixture.runOk(new SetBackupPhase(first, Backup.Phase.UPLOADING));
    Backup backup = fixture.store().get(Backup.key(first)).orElseThrow();
    assertTrue(backup.complete());
    assertEquals(600, backup.expiresAtMillis());
  }

  @Test
  void metadataBackupsNeverSupersedeCompleteOnes() {
    fixture.runOk(new SetBackupSchedule(ADMIN, 60, 1, STORE.id()));
    scheduledMetadataBackup();
    long manual = finish(begin(ADMIN, 1, Backup.NEVER), 2);
    finish(begin(Caller.SERVICE, 3, Backup.NEVER), 4);
    long complete = finish(begin(Caller.SERVICE, 5, Backup.NEVER), 6);
    assertEquals(List.of(manual, complete), retained());

    long unfinished = begin(Caller.SERVICE, 7, Backup.NEVER);
    fixture.runOk(new ReleaseAbandonedBackups());
    assertEquals(List.of(manual, complete, unfinished), retained());
    fixture.runOk(new SetBackupSchedule(ADMIN, 60, 1, 0));
    long metadata = scheduledMetadataBackup();
    assertEquals(List.of(manual, complete, metadata), retained());
  }

  @Test
  void backupsRespectSiteConstraints() {
    Namespace demo = fixture.store().get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
    NamespaceSettings atA = NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse("a=2"));
    put(demo.withSites(SiteReplicas.parse("a=2"), 2));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new BeginStoreBackup(1, ADMIN, 1, 1));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new SetBackupSchedule(ADMIN, 60, 1, 1));

    put(demo.withSites(SiteReplicas.parse("a=1,b=1"), 2));
    fixture.runOk(new SetBackupSchedule(ADMIN, 60, 1, STORE.id()));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.of(ADMIN, "demo", atA));
    fixture.runOk(
        NamespaceUpdates.of(ADMIN, "demo", atA.with(NamespaceSetting.STORE, Optional.of("cold"))));
    begin(ADMIN, 1, Backup.NEVER);
  }

  @Test
  void restoredClusterTakesNoBackupUntilFinalized() {
    put(fixture.store().clusterIdentity().withOrphanPolicy(ClusterIdentity.OrphanPolicy.RETAIN));
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new BeginStoreBackup(1, ADMIN, 1, 1));
  }
}
