package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.BackupSchedule;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.Backups;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.ProblemCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P1: the newest scheduled backup stays restorable through failures and a failover.
@Tag("e2e")
class P1ScheduledBackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String GAUGE = "skerry_backup_last_success_timestamp_seconds";
  private static final byte[] CONTENT = Contents.of(1, 200_000);

  @TempDir Path directory;

  @Test
  void survivesMissingVolumeAndFailoverAndRestores() throws Exception {
    Path volume = directory.resolve("volume");
    ClusterSpec spec =
        ClusterSpec.standard()
            .withSetting("nodeLease", "3s")
            .withSetting("openFileLease", "2s")
            .withSetting("backupDir", volume.resolve("backups").toString());
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"))) {
      BackupStatus last;
      try (Skerry admin = cluster.connect("admin")) {
        Contents.write(admin.files(), "/demo/file", CONTENT);
        BackupStatus first = takeFirstBackup(cluster, admin, volume);
        last = supersedeAfterFailover(cluster, admin, volume, first);
        admin.files().delete("/demo/file");
        await().atMost(TIMEOUT).until(() -> admin.cluster().backups().retainedBytes() > 0);
      }

      cluster.restoreMetadata(file(last));
      cluster.awaitStorageNodesUp(3);

      try (Skerry admin = cluster.connect("admin")) {
        assertArrayEquals(CONTENT, Contents.read(admin.files(), "/demo/file"));
        awaitBackupAfter(admin, last.id());
        assertEquals(last.id(), admin.cluster().backups().list().getFirst().id());
      }
    }
  }

  private BackupStatus takeFirstBackup(LocalCluster cluster, Skerry admin, Path volume)
      throws IOException {
    CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
    assertEquals("scheduled backups: off", cli.succeed("backup", "schedule"));
    assertEquals(
        1, cli.run(List.of("backup", "schedule", "--metadata-only", "--keep", "0")).exitCode());
    assertTrue(
        cli.run(List.of("backup", "schedule", "--keep", "1")).err().contains("no file data"));
    assertEquals("scheduled backups: off", cli.succeed("backup", "schedule"));
    assertEquals(
        "scheduled backups: every 1d, keeping 1, metadata only",
        cli.succeed("backup", "schedule", "--metadata-only", "--keep", "1"));
    await().atMost(TIMEOUT).until(() -> isFailing(admin));
    Files.createDirectory(volume);

    BackupStatus first = awaitBackupAfter(admin, 0);
    await().atMost(TIMEOUT).until(() -> !isFailing(admin));
    assertTrue(cli.succeed("backup", "list").contains(file(first).toString()));
    double seconds = first.created().toEpochMilli() / 1e3;
    await()
        .atMost(TIMEOUT)
        .until(() -> StatusPages.metric(cluster, cluster.awaitLeader(0), GAUGE) == seconds);
    return first;
  }

  private BackupStatus supersedeAfterFailover(
      LocalCluster cluster, Skerry admin, Path volume, BackupStatus first) throws IOException {
    Backups backups = admin.cluster().backups();
    Path unmounted = Files.move(volume, directory.resolve("unmounted"));
    var unconfirmed = new BackupSchedule(Duration.ofSeconds(1), 1);
    assertThrows(SkerryException.class, () -> backups.setSchedule(unconfirmed));
    backups.setMetadataSchedule(Duration.ofSeconds(1), 1);
    cluster.kill(cluster.awaitLeader(0));
    await().atMost(TIMEOUT).until(() -> isFailing(admin));
    assertEquals(List.of(first), backups.list());

    Files.move(unmounted, volume);
    await().atMost(TIMEOUT).until(() -> !Files.exists(file(first)));
    backups.setSchedule(BackupSchedule.OFF);
    return awaitBackupAfter(admin, first.id());
  }

  private static boolean isFailing(Skerry admin) throws IOException {
    return HealthQueries.problems(admin.cluster(), ProblemCode.SCHEDULED_BACKUP_FAILING)
        .toString()
        .contains("failed: no such directory");
  }

  private static BackupStatus awaitBackupAfter(Skerry admin, long id) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () ->
                admin.cluster().backups().list().stream()
                    .filter(it -> it.complete() && it.id() > id)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static Path file(BackupStatus backup) {
    return Path.of(backup.location().orElseThrow().split(":", 2)[1]);
  }
}
