package io.skerry.testkit.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.sync.OfflineException;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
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

  private static final String REPLICA = "/demo/apps/notes";

  private final byte[] key = OfflineReplica.generateKey();

  @TempDir Path directory;

  @Test
  void outagesAndARestoreLoseNothing() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin");
        Skerry alice =
            Skerry.connect(cluster.config("alice", "").withCallTimeout(Duration.ofSeconds(3)))) {
      admin.files().createDirectory(ROOT, 0777);
      admin.files().createDirectory("/demo/apps", 0777);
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
        Files.delete(folder.file("empty"));
        syncEventually(folder);
        try (OfflineReplica replica = openReplica(alice)) {
          replica.write("note", "in a directory that the backup lacks".getBytes(UTF_8));
          replica.awaitSynced(TIMEOUT);
        }
        restore(cluster, folder);
        syncEventually(folder);
        try (OfflineReplica replica = openReplica(alice)) {
          replica.awaitSynced(TIMEOUT);
          assertArrayEquals(replica.read("note"), Contents.read(admin.files(), REPLICA + "/note"));
        }

        assertEquals(Set.of("stored", "edited", "added"), folder.remote().list("").keySet());
        assertEquals("newer", text(admin, "edited"));
        assertEquals("added", text(admin, "added"));
        rollBackDisk(cluster, folder);
      }
    }
  }

  private OfflineReplica openReplica(Skerry client) throws IOException {
    return OfflineReplica.open(directory.resolve("replica"), client, REPLICA, key);
  }

  private void rollBackDisk(LocalCluster cluster, SyncedFolder folder) throws Exception {
    Path disk = cluster.server("m1").directory();
    Path copy = directory.resolve("disk");
    String before = folder.remote().position("").orElseThrow();
    try (Skerry admin = cluster.connect("admin")) {
      // The folder never sees this version, so only the feed shows that it is an ancestor.
      overwrite(admin, "skipped", "skipped");
      admin.files().setMode(ROOT + "/skipped", 0666);
    }
    cluster.kill("m1");
    try (Stream<Path> paths = Files.walk(disk)) {
      for (Path path : paths.toList()) {
        Files.copy(path, copy.resolve(disk.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    cluster.restart("m1");
    cluster.awaitLeader(1);
    try (Skerry admin = cluster.connect("admin")) {
      overwrite(admin, "skipped", "latest");
    }
    Files.writeString(folder.file("late"), "late");
    Files.move(folder.file("stored"), folder.file("renamed"));
    Files.writeString(folder.file("edited"), "newest");
    Files.writeString(folder.file("added"), "lost");
    syncEventually(folder);
    assertTrue(folder.remote().position(before).isPresent(), "a restart is not a rollback");

    cluster.killAll();
    Files.move(disk, directory.resolve("lost"));
    Files.move(copy, disk);
    cluster.restart("m1");
    STORAGE.forEach(cluster::restart);
    cluster.awaitLeader(1);
    cluster.awaitStorageNodesUp(STORAGE.size());
    assertLostChangesReturn(cluster, folder);
  }

  private static void assertLostChangesReturn(LocalCluster cluster, SyncedFolder folder)
      throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      // The feed passes its former position before the folder reconnects.
      for (int i = 0; i < 10; i++) {
        admin.files().createDirectory(ROOT + "/d" + i, 0777);
      }
      overwrite(admin, "added", "concurrent");
      syncEventually(folder);
      assertEquals("newest", text(admin, "edited"));
      assertEquals("latest", text(admin, "skipped"));
      assertEquals("concurrent", text(admin, "added"));
      List<String> copies =
          folder.remote().list("").keySet().stream().filter(it -> it.contains("conflict")).toList();
      assertEquals(1, copies.size());
      assertEquals("lost", text(admin, copies.get(0)));
      assertFalse(admin.files().exists(ROOT + "/stored"));
      assertEquals(100_000, admin.files().stat(ROOT + "/renamed").size());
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

  private static void overwrite(Skerry client, String name, String text) throws IOException {
    try (var writer =
        client.files().create(ROOT + "/" + name, CreateOptions.defaults().overwriting())) {
      writer.write(text.getBytes(UTF_8));
    }
  }

  private static String text(Skerry client, String name) throws IOException {
    return new String(Contents.read(client.files(), ROOT + "/" + name), UTF_8);
  }

  private static void syncEventually(SyncedFolder folder) {
    await().atMost(TIMEOUT).ignoreException(OfflineException.class).untilAsserted(folder::sync);
  }
}
