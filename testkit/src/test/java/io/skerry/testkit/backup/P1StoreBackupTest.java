package io.skerry.testkit.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.BackupSchedule;
import io.skerry.client.admin.BackupStatus;
import io.skerry.client.admin.Backups;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P1: a backup to a store survives a failover, is incremental, and can be verified and repaired.
@Tag("e2e")
class P1StoreBackupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int FILES = 100;
  private static final int FILE_BYTES = 32 << 10;

  @TempDir Path directory;

  @Test
  void survivesFailoverAndIsIncrementalVerifiedAndPruned() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(ClusterSpec.standard(), directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      cli.succeed(
          "store", "add", "cold", "file:" + Files.createDirectory(directory.resolve("cold")));
      write(admin.files(), FILES, 0);
      Backups backups = admin.cluster().backups();

      long first = backups.begin("cold", Duration.ZERO).id();
      String problem = backups.await(first, Duration.ZERO, _ -> {}).problem().orElseThrow();
      assertTrue(problem.contains("no worker"), problem);
      cluster.addWorker("w1");
      cluster.kill(cluster.awaitLeader(0));
      assertTrue(backups.await(first, TIMEOUT, _ -> {}).complete());

      long stored = size(objects("cold"));
      List<Path> earlierPacks = objects("packs");
      write(admin.files(), FILES / 100, FILES);
      String created = cli.succeed("backup", "create", "--store", "cold");
      assertTrue(created.startsWith("backup 2: complete"), created);
      long added = size(objects("cold")) - stored;
      assertTrue(added <= FILES * FILE_BYTES * 0.03, added + " bytes");

      // An earlier pack may be unused, because the failover interrupted its upload.
      verifyAndRepair(
          cli,
          objects("packs").stream()
              .filter(it -> !earlierPacks.contains(it))
              .findAny()
              .orElseThrow());
      cli.succeed("namespace", "set", "demo", "trash=disabled", "versions=0");
      supersedeWhileFilesChange(backups, admin.files());
    }
  }

  private static void write(FileSystem files, int count, int seed) throws IOException {
    new Parallel(8)
        .forEach(
            IntStream.range(0, count).boxed().toList(),
            i -> Contents.overwrite(files, "/demo/file-" + i, Contents.of(seed + i, FILE_BYTES)));
  }

  private static void verifyAndRepair(CliRun cli, Path pack) throws IOException {
    assertTrue(cli.succeed("backup", "verify").startsWith("backup 2 is intact"));
    cli.succeed("job", "pause", "tiering", "1h");
    Files.delete(pack);
    CliRun.Result damaged = cli.run(List.of("backup", "verify", "--quick"));
    assertEquals(1, damaged.exitCode());
    assertTrue(damaged.out().contains("/demo: packs/" + pack.getFileName()), damaged::toString);
    assertTrue(cli.succeed("backup", "list").contains(" damaged "));
    cli.succeed("job", "resume", "tiering");
    await().atMost(TIMEOUT).until(() -> Files.exists(pack));
    cli.succeed("backup", "verify");
    assertFalse(cli.succeed("backup", "list").contains(" damaged "));

    Files.delete(pack);
    cli.succeed("backup", "create", "--store", "cold");
    assertTrue(Files.exists(pack));
  }

  private void supersedeWhileFilesChange(Backups backups, FileSystem files) throws IOException {
    backups.release(1);
    backups.release(2);
    assertEquals(
        ErrorCode.UNCONFIRMED,
        assertThrows(SkerryException.class, () -> backups.release(3)).errorCode());
    backups.release(3, /* confirmed= */ true);
    backups.setSchedule(new BackupSchedule(Duration.ofSeconds(1), 1, Optional.of("cold")));
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          files.delete("/demo/file-0");
          Contents.write(files, "/demo/file-0", Contents.of(0, FILE_BYTES));
          return backups.list().stream().anyMatch(it -> it.complete() && it.id() > 4);
        });
    backups.setSchedule(BackupSchedule.OFF);
    List<BackupStatus> retained = backups.list();
    assertEquals(1, retained.size(), retained::toString);
    await()
        .atMost(TIMEOUT)
        .ignoreException(UncheckedIOException.class)
        .until(() -> objects("backups").size() == 2);
    assertEquals(List.of(), backups.verify(retained.getFirst().id(), false, _ -> {}).damage());
  }

  /// Returns the store's files below a directory with this name, in order.
  private List<Path> objects(String parent) throws IOException {
    try (Stream<Path> paths = Files.walk(directory.resolve("cold"))) {
      return paths
          .filter(it -> Files.isRegularFile(it) && it.toString().contains("/" + parent + "/"))
          .sorted()
          .toList();
    }
  }

  private static long size(List<Path> files) {
    return files.stream().mapToLong(it -> it.toFile().length()).sum();
  }
}
