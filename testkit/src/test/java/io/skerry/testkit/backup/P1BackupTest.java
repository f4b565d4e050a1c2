package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import io.skerry.testkit.support.Writers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P1: after all metadata servers are lost, a backup and the master key restore every backed-up
/// file, even though most files were later modified or deleted and garbage collection has run.
///
/// Unreferenced chunks are retained until an administrator finalizes the restore. The backup
/// contains a consistent prefix of concurrent writes.
@Tag("e2e")
class P1BackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String DELETED_METRIC = "skerry_storage_chunks_deleted";
  private static final int FILES = 24;
  private static final String CONCURRENT_DIRECTORY = "/lake/meanwhile";
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(2);

  @TempDir Path directory;

  @Test
  void restoreRecoversAllFilesAfterLosingAllMetadataServers() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m")
            .withSetting("nodeLease", "3s")
            .withSetting("openFileLease", "2s");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"))) {
      Path backup = directory.resolve("backup");
      int acknowledged;
      try (Skerry alice = cluster.connect("alice");
          Skerry admin = cluster.connect("admin")) {
        populate(alice, admin);
        SkerryException refused =
            assertThrows(
                SkerryException.class, () -> alice.cluster().backups().create(backup, TIMEOUT));
        assertEquals(ErrorCode.ROLE_REFUSED, refused.errorCode());
        CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
        acknowledged = backUpUnderLoad(cli, admin, backup);
        deleteAndPurgeLake(admin);
        modifyAfterBackup(alice);
        collectGarbage(cluster, alice);
        assertTrue(admin.cluster().backups().retainedBytes() > 0);
        fsckUnderLoad(cli, alice);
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
        int restored = admin.files().list(CONCURRENT_DIRECTORY).toList().size();
        assertTrue(restored >= acknowledged, restored + " of " + acknowledged);
        Writers.check(admin.files(), CONCURRENT_DIRECTORY, restored);
        assertFsckClean(admin);
        assertTrue(
            HealthQueries.hasProblem(admin.cluster(), ProblemCode.RESTORE_NOT_FINALIZED),
            () -> "health must report the restore");
        assertWritable(alice);
        admin.cluster().backups().finalizeRestore();
        await()
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofSeconds(1))
            .untilAsserted(() -> assertEquals(List.of(), admin.cluster().health().problems()));
      }
    }
  }

  /// Takes a backup under write load and returns the number of files acknowledged before it
  /// started.
  private static int backUpUnderLoad(CliRun cli, Skerry admin, Path backup) throws IOException {
    List<String> create = List.of("backup", "create", "--json", "--ttl", "2d", backup.toString());
    int before;
    try (Writers writer = Writers.start(admin.files(), CONCURRENT_DIRECTORY, 1, WRITE_INTERVAL)) {
      writer.awaitMore();
      before = writer.written();
      String output = cli.succeed(create.toArray(String[]::new));
      assertTrue(output.startsWith("{\"backup\":{\"id\":1,"), output);
      assertTrue(output.endsWith("\"bytes\":" + Files.size(backup) + "}"), output);
    }
    assertEquals(1, cli.run(create).exitCode(), "an existing file must not be overwritten");
    String listed = cli.run(List.of("backup", "list")).out();
    assertTrue(listed.contains("admin/admin") && listed.contains("complete"), listed);
    return before;
  }

  private static void fsckUnderLoad(CliRun cli, Skerry alice) throws IOException {
    try (Writers writer = Writers.start(alice.files(), "/demo/examined", 1, WRITE_INTERVAL)) {
      writer.awaitMore();
      CliRun.Result result = cli.run(List.of("fsck"));
      assertEquals(0, result.exitCode(), result::out);
      assertTrue(result.out().endsWith(" 0 problems found\n"), result::out);
    }
  }

  /// Writes files to an initial metadata group and to one created at runtime.
  private static void populate(Skerry alice, Skerry admin) throws IOException {
    for (int i = 0; i < FILES; i++) {
      Contents.write(alice.files(), path(i), content(i));
    }
    admin.cluster().createNamespace(TestNamespaces.plain("lake").withDedicatedGroup(true));
    Contents.write(admin.files(), "/lake/f", content(1));
  }

  private static void deleteAndPurgeLake(Skerry admin) throws IOException {
    admin.cluster().deleteNamespace("lake", /* recursive= */ true);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            admin.cluster().health().activities().stream()
                .noneMatch(it -> it.code() == NoticeCode.NAMESPACE_PURGE));
  }

  private static String path(int i) {
    return "/demo/f" + i;
  }

  /// Returns a mix of inline, single-chunk and multi-chunk data.
  private static byte[] content(int i) {
    return Contents.of(i, i % 3 == 0 ? 1 + 100 * i : i % 3 == 1 ? 200_000 + i : 17_000_000 + i);
  }

  /// Overwrites, deletes or renames most backed-up files, and adds a new one.
  private static void modifyAfterBackup(Skerry alice) throws IOException {
    for (int i = 0; i < FILES; i++) {
      switch (i % 4) {
        case 0 -> Contents.overwrite(alice.files(), path(i), Contents.of(-i, 300_000));
        case 1 -> alice.files().delete(path(i));
        case 2 -> alice.files().rename(path(i), "/demo/renamed" + i, false);
        default -> {
          // Left unchanged.
        }
      }
    }
    Contents.write(alice.files(), "/demo/later", Contents.of(99, 100_000));
  }

  /// Creates and deletes files that are not in the backup and waits until their chunks are
  /// collected. Garbage collection has then also processed the earlier deletions.
  private static void collectGarbage(LocalCluster cluster, Skerry alice) throws IOException {
    for (int i = 0; i < 3; i++) {
      Contents.write(alice.files(), "/demo/short" + i, Contents.of(i, 100_000));
    }
    double before = StatusPages.metric(cluster, "s1", DELETED_METRIC);
    for (int i = 0; i < 3; i++) {
      alice.files().delete("/demo/short" + i);
    }
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> StatusPages.metric(cluster, "s1", DELETED_METRIC) >= before + 3);
  }

  private static void assertFsckClean(Skerry admin) throws SkerryException {
    List<FsckFinding> findings = new ArrayList<>();
    assertTrue(admin.cluster().fsck(findings::add) > FILES);
    assertEquals(List.of(), findings);
  }

  /// Verifies that the storage nodes accept chunks of the new incarnation.
  private static void assertWritable(Skerry alice) {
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
