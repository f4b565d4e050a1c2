package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.sync.OfflineException;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One client keeps synchronizing through the loss of storage nodes, the loss of the metadata
/// service, a restore from a backup, and a rollback of the metadata disk.
@Tag("e2e")
class SyncOutageTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String ROOT = "/demo/synced";
  private static final List<String> STORAGE = List.of("s1", "s2", "s3");

  @TempDir Path directory;

  @Test
  void outagesAndARestoreLoseNothing() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin");
        Skerry alice =
            Skerry.connect(cluster.config("alice", "").withCallTimeout(Duration.ofSeconds(3)))) {
      admin.files().createDirectory(ROOT, 0777);
      Contents.write(admin.files(), ROOT + "/stored", Contents.of(1, 100_000));
      Contents.write(admin.files(), ROOT + "/empty", new byte[0]);
      try (var folder = new SyncedFolder(directory.resolve("folder"), alice, ROOT)) {
        STORAGE.forEach(cluster::kill);
        SyncReport report =
            await()
                .atMost(TIMEOUT)
                .ignoreException(OfflineException.class)
                .until(() -> folder.attempt(SyncListener.NONE), _ -> true);
        assertEquals(List.of("stored"), report.problems().stream().map(it -> it.path()).toList());
        assertTrue(Files.exists(folder.file("empty")));
        assertFalse(Files.exists(folder.file("stored")));
        STORAGE.forEach(cluster::restart);

        Files.writeString(folder.file("edited"), "old");
        syncEventually(folder);
        admin.cluster().backups().create(directory.resolve("backup"), TIMEOUT);
        Files.writeString(folder.file("edited"), "newer");
        Files.writeString(folder.file("added"), "added");
        syncEventually(folder);
        restore(cluster, folder);
        syncEventually(folder);

        Set<String> texts = new HashSet<>();
        for (String name : folder.remote().list("").keySet()) {
          assertArrayEquals(
              Files.readAllBytes(folder.file(name)),
              Contents.read(admin.files(), ROOT + "/" + name));
          if (name.startsWith("edited") || name.equals("added")) {
            texts.add(Files.readString(folder.file(name)));
          }
        }
        assertEquals(Set.of("old", "newer", "added"), texts);
        rollBackDisk(cluster, folder);
      }
    }
  }

  private void rollBackDisk(LocalCluster cluster, SyncedFolder folder) throws Exception {
    Path disk = cluster.server("m1").directory();
    Path copy = directory.resolve("disk");
    String before = folder.remote().position("").orElseThrow();
    cluster.kill("m1");
    try (Stream<Path> paths = Files.walk(disk)) {
      for (Path path : paths.toList()) {
        Files.copy(path, copy.resolve(disk.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    cluster.restart("m1");
    Files.writeString(folder.file("late"), "late");
    syncEventually(folder);
    assertTrue(folder.remote().position(before).isPresent(), "a restart is not a rollback");

    cluster.killAll();
    Files.move(disk, directory.resolve("lost"));
    Files.move(copy, disk);
    cluster.restart("m1");
    STORAGE.forEach(cluster::restart);
    cluster.awaitLeader(1);
    cluster.awaitStorageNodesUp(STORAGE.size());
    try (Skerry admin = cluster.connect("admin")) {
      // The feed passes its former position before the folder reconnects.
      for (int i = 0; i < 10; i++) {
        admin.files().createDirectory(ROOT + "/d" + i, 0777);
      }
      syncEventually(folder);
      assertEquals("late", Files.readString(folder.file("late")));
      assertEquals(4, admin.files().stat(ROOT + "/late").size());
      assertTrue(Files.isDirectory(folder.file("d0")));
    }
  }

  private void restore(LocalCluster cluster, SyncedFolder folder) throws Exception {
    Endpoint remote = folder.remote();
    String identity = remote.identity();
    String cursor = remote.position("").orElseThrow();
    Semaphore signals = new Semaphore(0);
    remote.watch(signals::release);
    assertTrue(signals.tryAcquire(1, TimeUnit.MINUTES), "connected");
    cluster.kill("m1");
    assertThrows(OfflineException.class, folder::sync);
    assertTrue(signals.tryAcquire(1, TimeUnit.MINUTES), "disconnected");
    cluster.restoreMetadata(directory.resolve("backup"));
    assertTrue(signals.tryAcquire(1, TimeUnit.MINUTES), "reconnected");
    await()
        .atMost(TIMEOUT)
        .ignoreException(OfflineException.class)
        .until(() -> remote.position(cursor).isEmpty() && !remote.identity().equals(identity));
  }

  private static void syncEventually(SyncedFolder folder) {
    await().atMost(TIMEOUT).ignoreException(OfflineException.class).untilAsserted(folder::sync);
  }
}
