package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// P10: deleted files move to the trash, can be restored, and are purged automatically.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
@Order(1)
class P10TrashTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int LENGTH = 100_000;

  @TempDir Path home;

  private String succeed(String line) {
    CliRun.Result result = new CliRun(home).run(List.of(line.split(" ")));
    assertEquals(0, result.exitCode(), () -> line + ": " + result.err());
    return result.out();
  }

  private String runExpectingError(String line) {
    CliRun.Result result = new CliRun(home).run(List.of(line.split(" ")));
    assertEquals(1, result.exitCode(), () -> line + ": " + result.out());
    assertEquals(1, result.errorLines().size(), result::err);
    return result.err();
  }

  private static void create(Skerry admin, String name) throws SkerryException {
    admin.cluster().createNamespace(TestNamespaces.plain(name).withOwner("alice").withMode(0755));
  }

  @Test
  void deletedFilesAreRestorableAndHiddenFromOtherUsers(LocalCluster cluster) throws Exception {
    CliRun.of(cluster, home, List.of("alice", "bob", "admin"));
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      create(admin, "attic");
      assertTrue(succeed("--as admin namespace set attic trash=2h").contains("trash=2h"));
      files.createDirectories("/attic/photos/2024", 0755);
      Contents.write(files, "/attic/photos/2024/a", Contents.of(1, LENGTH));

      succeed("rm -r /attic/photos");
      assertFalse(files.exists("/attic/photos"));
      assertTrue(succeed("trash list /attic").contains("/attic/photos/"));
      for (String purging :
          List.of("trash=disabled", "trash=1m", "quota-bytes=1K", "quota-inodes=2")) {
        assertTrue(
            runExpectingError("--as admin namespace set attic " + purging).contains("--force"));
      }
      succeed("--as admin namespace set attic trash=3h quota-bytes=1G");
      succeed("--as admin namespace set attic trash=2h --force");
      assertEquals("", succeed("--as bob trash list /attic"));
      assertTrue(
          runExpectingError("--as bob trash restore /attic/photos").contains("not in the trash"));
      succeed("trash restore /attic/photos");
      assertArrayEquals(Contents.of(1, LENGTH), Contents.read(files, "/attic/photos/2024/a"));

      // Delete entry by entry, as POSIX programs do.
      try (FileReader open = files.openWithLease("/attic/photos/2024/a")) {
        files.delete("/attic/photos/2024/a");
        files.removeDirectory("/attic/photos/2024");
        files.removeDirectory("/attic/photos");
        assertEquals(1, open.read(LENGTH - 1, new byte[1], 0, 1));
      }
      succeed("trash restore -r /attic/photos");
      assertArrayEquals(Contents.of(1, LENGTH), Contents.read(files, "/attic/photos/2024/a"));

      succeed("rm /attic/photos/2024/a");
      Contents.write(files, "/attic/photos/2024/a", Contents.of(2, LENGTH));
      assertTrue(runExpectingError("trash restore /attic/photos/2024/a").contains("--to"));
      assertTrue(
          runExpectingError("trash restore /attic/photos/2024/a --to /demo/a").contains("/demo/a"));
      succeed("trash restore /attic/photos/2024/a --to /attic/photos/old");
      assertArrayEquals(Contents.of(1, LENGTH), Contents.read(files, "/attic/photos/old"));

      succeed("rm /attic/photos/old");
      assertTrue(succeed("trash empty /attic").contains("1 permanently deleted"));
      succeed("rm -r --skip-trash /attic/photos");
      assertEquals("", succeed("trash list /attic"));
      await().atMost(TIMEOUT).until(() -> files.space("attic").contentBytes() == 0);
    }
  }

  @Test
  void trashExpiresAndIsEvictedWhenQuotaIsExceeded(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      FileSystem files = alice.files();
      create(admin, "brim");
      admin
          .cluster()
          .updateNamespace(
              "brim", NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(1)));
      admin
          .cluster()
          .updateNamespace(
              "brim",
              NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 3L * LENGTH)
                  .with(NamespaceSetting.QUOTA_INODES, 0L));
      Contents.write(files, "/brim/a", Contents.of(1, 2 * LENGTH));
      files.delete("/brim/a");

      SkerryException refused =
          assertThrows(
              SkerryException.class,
              () -> Contents.write(files, "/brim/b", Contents.of(2, 3 * LENGTH + 1)));
      assertEquals(ErrorCode.QUOTA_EXCEEDED, refused.errorCode(), refused::getMessage);
      assertTrue(files.trash().list("/brim").iterator().hasNext(), "it could never fit");
      // Use a new file: reopening /brim/b would keep its open-file lease for a full minute.
      Contents.write(files, "/brim/c", Contents.of(2, 2 * LENGTH));
      assertEquals(2 * LENGTH, files.space("brim").contentBytes());

      files.delete("/brim/c");
      assertTrue(files.trash().list("/brim").iterator().hasNext());
      admin
          .cluster()
          .updateNamespace(
              "brim", NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofSeconds(1)));
      await().atMost(TIMEOUT).until(() -> !files.trash().list("/brim").iterator().hasNext());
      await().atMost(TIMEOUT).until(() -> files.space("brim").contentBytes() == 0);
    }
  }

  @Test
  void writeEvictsOnlyWhatItNeedsWhileGcIsPaused(LocalCluster cluster) throws Exception {
    CliRun.of(cluster, home, List.of("admin"));
    try (Skerry admin = cluster.connect("admin")) {
      FileSystem files = admin.files();
      create(admin, "paused");
      admin
          .cluster()
          .updateNamespace(
              "paused", NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(1)));
      for (int i = 0; i < 100; i++) {
        files.createDirectory("/paused/d", 0755);
        files.removeDirectory("/paused/d");
      }
      succeed("job pause gc 10m");
      try {
        admin
            .cluster()
            .updateNamespace(
                "paused",
                NamespaceSettings.of(NamespaceSetting.QUOTA_BYTES, 0L)
                    .with(NamespaceSetting.QUOTA_INODES, 102L));
        for (String name : List.of("fits", "second", "third")) {
          files.createDirectory("/paused/" + name, 0755);
        }
        assertEquals(98, countTrashEntries("/paused"));
        String explained = succeed("explain namespace paused");
        assertTrue(explained.contains("trash: 1d"), explained);
        assertTrue(explained.contains("/paused is low on quota"), explained);
      } finally {
        succeed("job resume gc");
      }
    }
  }

  private long countTrashEntries(String path) {
    return succeed("trash list " + path).lines().filter(line -> line.contains(path)).count();
  }
}
