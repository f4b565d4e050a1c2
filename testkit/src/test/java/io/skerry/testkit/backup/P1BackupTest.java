package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import io.skerry.testkit.support.Writers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All metadata servers burn down. From a backup and the master key come new ones, and every file
/// that the backup knows is read byte for byte, though most were changed or deleted after it and
/// the garbage of the time between was collected. Nothing unknown is deleted before an
/// administrator says so. Of what somebody writes during the backup it has all up to one moment.
class P1BackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String DELETED = "skerry_storage_chunks_deleted";
  private static final int FILES = 24;
  private static final String MEANWHILE = "/lake/meanwhile";
  private static final Duration PACE = Duration.ofMillis(2);

  @TempDir Path directory;

  @Test
  void everyBackedUpFileOutlivesAllMetadataServers() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m")
            .withSetting("nodeLease", "3s")
            .withSetting("openFileLease", "2s");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"))) {
      Path backup = directory.resolve("backup");
      int acknowledged;
      try (Skerry alice = cluster.connect("alice");
          Skerry admin = cluster.connect("admin")) {
        fill(alice, admin);
        SkerryException refused =
            assertThrows(
                SkerryException.class, () -> alice.cluster().backups().create(backup, TIMEOUT));
        assertEquals(ErrorCode.ROLE_REFUSED, refused.errorCode());
        CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
        acknowledged = backUpBesideAWriter(cli, admin, backup);
        admin.files().delete("/lake/f");
        undo(alice);
        collectGarbage(cluster, alice);
        assertTrue(admin.cluster().backups().retainedBytes() > 0);
        examineBesideAWriter(cli, alice);
      }
      cluster.restoreMetadata(backup);
      cluster.awaitStorageNodesUp(3);
      try (Skerry alice = cluster.connect("alice");
          Skerry admin = cluster.connect("admin")) {
        for (int i = 0; i < FILES; i++) {
          assertArrayEquals(content(i), Contents.read(alice.files(), path(i)), path(i));
        }
        List<String> names =
            alice.files().list("/demo").toList().stream().map(FileStatus::name).sorted().toList();
        assertEquals(FILES, names.size(), names::toString);
        assertArrayEquals(content(1), Contents.read(admin.files(), "/lake/f"));
        int kept = admin.files().list(MEANWHILE).toList().size();
        assertTrue(kept >= acknowledged, kept + " of " + acknowledged);
        Writers.check(admin.files(), MEANWHILE, kept);
        assertSound(admin);
        assertTrue(subjects(admin).contains("restore"), () -> "health does not say it");
        writeAgain(alice);
        admin.cluster().backups().finalizeRestore();
        await()
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofSeconds(1))
            .untilAsserted(() -> assertEquals(List.of(), subjects(admin)));
      }
    }
  }

  /// Answers how many files he had written before.
  private static int backUpBesideAWriter(CliRun cli, Skerry admin, Path backup) throws IOException {
    List<String> create = List.of("backup", "create", "--json", "--keep", "2", backup.toString());
    int before;
    try (Writers writer = Writers.start(admin.files(), MEANWHILE, 1, PACE)) {
      writer.awaitMore();
      before = writer.written();
      String made = cli.succeed(create.toArray(String[]::new));
      assertTrue(made.startsWith("{\"id\":1,"), made);
      assertTrue(made.endsWith("\"bytes\":" + Files.size(backup) + "}"), made);
    }
    assertEquals(1, cli.run(create).exitCode(), "the file is there");
    String listed = cli.run(List.of("backup", "list")).out();
    assertTrue(listed.contains("admin/admin") && listed.contains("complete"), listed);
    return before;
  }

  private static void examineBesideAWriter(CliRun cli, Skerry alice) throws IOException {
    try (Writers writer = Writers.start(alice.files(), "/demo/examined", 1, PACE)) {
      writer.awaitMore();
      CliRun.Result examined = cli.run(List.of("fsck"));
      assertEquals(0, examined.exitCode(), examined::out);
      assertTrue(examined.out().endsWith(" 0 findings\n"), examined::out);
    }
  }

  /// In a group of the beginning, and in one that was made later.
  private static void fill(Skerry alice, Skerry admin) throws IOException {
    for (int i = 0; i < FILES; i++) {
      Contents.write(alice.files(), path(i), content(i));
    }
    admin.cluster().createNamespace(NamespaceSpec.of("lake").withDedicatedGroup(true));
    Contents.write(admin.files(), "/lake/f", content(1));
  }

  private static String path(int i) {
    return "/demo/f" + i;
  }

  /// Some are kept with the metadata, others are of several chunks.
  private static byte[] content(int i) {
    return Contents.of(i, i % 3 == 0 ? 1 + 100 * i : i % 3 == 1 ? 200_000 + i : 17_000_000 + i);
  }

  /// What came after the backup: most files are changed or gone, and there are new ones.
  private static void undo(Skerry alice) throws IOException {
    for (int i = 0; i < FILES; i++) {
      switch (i % 4) {
        case 0 -> Contents.overwrite(alice.files(), path(i), Contents.of(-i, 300_000));
        case 1 -> alice.files().delete(path(i));
        case 2 -> alice.files().rename(path(i), "/demo/renamed" + i, false);
        default -> {
          // stays as it is
        }
      }
    }
    Contents.write(alice.files(), "/demo/later", Contents.of(99, 100_000));
  }

  /// Waits until chunks are deleted that died after those of the backup, and that it does not know.
  private static void collectGarbage(LocalCluster cluster, Skerry alice) throws IOException {
    for (int i = 0; i < 3; i++) {
      Contents.write(alice.files(), "/demo/short" + i, Contents.of(i, 100_000));
    }
    double before = StatusPages.metric(cluster, "s1", DELETED);
    for (int i = 0; i < 3; i++) {
      alice.files().delete("/demo/short" + i);
    }
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> StatusPages.metric(cluster, "s1", DELETED) >= before + 3);
  }

  private static void assertSound(Skerry admin) throws SkerryException {
    List<FsckFinding> findings = new ArrayList<>();
    assertTrue(admin.cluster().fsck(findings::add) > FILES);
    assertEquals(List.of(), findings);
  }

  private static List<String> subjects(Skerry admin) throws SkerryException {
    return admin.cluster().health().problems().stream().map(HealthReport.Problem::subject).toList();
  }

  /// The nodes take new chunks of the new incarnation.
  private static void writeAgain(Skerry alice) {
    byte[] fresh = Contents.of(77, 3_000_000);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> Contents.overwrite(alice.files(), "/demo/f0", fresh));
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> assertArrayEquals(fresh, Contents.read(alice.files(), "/demo/f0")));
  }
}
