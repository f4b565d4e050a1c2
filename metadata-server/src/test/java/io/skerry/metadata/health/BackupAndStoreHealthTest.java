package io.skerry.metadata.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Tier;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.state.Change;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.store.StoreStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What health reports about stores and the backups in them.
class BackupAndStoreHealthTest {
  private static final long MIB = 1 << 20;
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000_000);
  private static final ExternalStore COLD =
      new ExternalStore(1, "cold", "s3://acme/p", "", "", "", false);
  private static final Subject S1 = Subject.storageNode("s1");
  private static final Subject S2 = Subject.storageNode("s2");
  private static final List<StoreStatus> WORKING =
      List.of(new StoreStatus(1, false, "", /* onOwnDisk= */ false));
  private static final List<StoreStatus> FAILING =
      List.of(new StoreStatus(1, false, "timed out", /* onOwnDisk= */ false));

  private final MetadataFixture fixture = new MetadataFixture();
  private Namespace namespace = fixture.store().get(Namespace.key(1)).orElseThrow();
  private final List<NamespaceData.TierData> tiers = new ArrayList<>(List.of(tier(true, 3)));
  private final Set<Integer> ownDiskStores = new HashSet<>();
  private boolean mirrored;

  private static NamespaceData.TierData tier(boolean local, int mebibytes, Integer... stores) {
    return new NamespaceData.TierData(
        new Tier(local, List.of(stores)), mebibytes * MIB, hoursAgo(2));
  }

  private static long hoursAgo(int hours) {
    return NOW.minus(Duration.ofHours(hours)).toEpochMilli();
  }

  private void put(Row row) {
    fixture.store().commitIndexed(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }

  private void putBackup(int id, int ageHours, Backup.Phase phase) {
    put(new Backup(id, hoursAgo(ageHours), Long.MAX_VALUE, "admin", phase, "", COLD.id()));
  }

  private List<NamespaceData> data() {
    long bytes = tiers.stream().mapToLong(NamespaceData.TierData::bytes).sum();
    return List.of(new NamespaceData(namespace, bytes, tiers, mirrored));
  }

  private RootGroupSnapshot snapshot() {
    return new RootGroupSnapshot(1, fixture.store());
  }

  private ProtectionReport protection(Duration interval) {
    return new ProtectionReport(snapshot(), data(), ownDiskStores, interval, NOW);
  }

  private Optional<String> warning(Duration interval) {
    return protection(interval).warning().map(HealthNotice::description);
  }

  private TieringReport tiering(List<StoreStatus> first, List<StoreStatus> second) {
    return TieringReport.of(snapshot(), data(), Map.of(S1, first, S2, second), NOW.toEpochMilli());
  }

  private static List<ProblemCode> codes(TieringReport report) {
    return report.problems().stream().map(HealthProblem::code).toList();
  }

  @Test
  void metadataBackupProtectsNoFiles() {
    put(new Backup(1, hoursAgo(1), Long.MAX_VALUE, "admin", true));

    assertEquals(
        List.of(
            "last complete backup: none",
            "lost with this machine: everything, including 3.0 MiB of files in /demo",
            "to back up, run: skerry store add NAME URL && skerry backup schedule --store NAME"),
        protection(Duration.ZERO).protection().lines());
    assertTrue(warning(Duration.ZERO).orElseThrow().contains("only metadata"));
  }

  @Test
  void onlyCompleteBackupInExistingStoreCounts() {
    put(COLD);
    putBackup(1, 5, Backup.Phase.COMPLETE);
    putBackup(2, 1, Backup.Phase.UPLOADING);
    tiers.add(tier(true, 40, 1));

    assertEquals(
        List.of(
            "last complete backup: 5 h ago (backup 1 in store cold)",
            "lost with this machine: all changes since that backup, including 3.0 MiB of files"
                + " in /demo",
            "to back up, run: skerry backup create --store cold"),
        protection(Duration.ZERO).protection().lines());
    assertEquals(Optional.empty(), warning(Duration.ZERO));

    put(COLD.asRemoved());
    assertEquals(43 * MIB, protection(Duration.ZERO).protection().unprotectedBytes());
  }

  @Test
  void backupOnTheServersOwnDiskProtectsNothing() {
    put(COLD);
    putBackup(1, 5, Backup.Phase.COMPLETE);
    tiers.add(tier(true, 40, 1));
    ownDiskStores.add(COLD.id());

    assertEquals(
        List.of(
            "last complete backup: none",
            "lost with this machine: everything, including 43 MiB of files in /demo",
            "to back up, run: skerry store add NAME URL && skerry backup schedule --store NAME"),
        protection(Duration.ZERO).protection().lines());
    assertTrue(
        warning(Duration.ZERO).orElseThrow().contains("store cold are on a server's own disk"));
  }

  @Test
  void backupIsOldUnlessTheScheduleExplainsIt() {
    put(COLD);
    putBackup(1, 72, Backup.Phase.COMPLETE);

    assertEquals(
        Optional.of("the last complete backup is 3 days old"), warning(Duration.ofDays(1)));
    assertEquals(Optional.empty(), warning(Duration.ofDays(7)));
  }

  @Test
  void mirroredDataIsNotLost() {
    mirrored = true;

    assertEquals(
        "everything, but not what was mirrored of /demo",
        protection(Duration.ZERO).protection().atRisk());
  }

  @Test
  void outageFailsTheClusterOnlyIfNoNodeCanReadAnOnlyCopy() {
    put(COLD);
    assertEquals(List.of(ProblemCode.STORE_UNAVAILABLE), codes(tiering(FAILING, FAILING)));
    assertFalse(tiering(FAILING, FAILING).blocksReads());

    tiers.add(tier(false, 1, 1));
    assertTrue(tiering(FAILING, FAILING).blocksReads());
    assertFalse(tiering(WORKING, FAILING).blocksReads());
    assertEquals(List.of(S2), tiering(WORKING, FAILING).problems().getFirst().affected());
  }

  @Test
  void backlogExistsOnlyIfTieringOrABackupWantsTheData() {
    put(COLD);
    assertEquals(List.of(), tiering(WORKING, WORKING).activities());
    assertEquals(List.of(), codes(tiering(WORKING, WORKING)));

    namespace =
        namespace.withTiering(Optional.of(new Namespace.Tiering(1, "cold", Optional.empty())));
    assertEquals(List.of(ProblemCode.STORE_NEEDS_WORKER), codes(tiering(WORKING, WORKING)));

    namespace = namespace.withTiering(Optional.empty());
    putBackup(1, 0, Backup.Phase.UPLOADING);
    assertEquals(
        "store cold: backup 1 is in progress; 3.0 MiB to upload, the oldest written 2 h ago",
        tiering(WORKING, WORKING).activities().getFirst().description());
  }

  @Test
  void takeoverAndLostDataAreProblems() {
    put(COLD);
    tiers.add(tier(false, 1));
    List<StoreStatus> readOnly = List.of(new StoreStatus(1, true, "", /* onOwnDisk= */ false));

    assertEquals(List.of(ProblemCode.STORE_DATA_DAMAGED), codes(tiering(WORKING, readOnly)));
    assertEquals(
        List.of(ProblemCode.STORE_TAKEN_OVER, ProblemCode.STORE_DATA_DAMAGED),
        codes(tiering(readOnly, readOnly)));
  }

  @Test
  void locationIsSummarized() {
    put(COLD);
    assertEquals("local only", location());
    tiers.add(tier(false, 2, 1));
    assertEquals("3.0 MiB local, 2.0 MiB not local; store cold has 2.0 MiB", location());
    tiers.removeFirst();
    assertEquals("only in store cold", location());
    tiers.set(0, tier(true, 2, 1));
    assertEquals("local and in store cold", location());
  }

  private String location() {
    return data().getFirst().location(snapshot()).summary();
  }
}
