package io.skerry.testkit.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.ObservedClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Only changes travel between two folders and a cluster.
@ExtendWith(SharedCluster.class)
class ClusterSyncTest {
  private static final byte[] CONTENT = Contents.of(1, 8 << 20);

  private final String root = "/demo/sync-" + UUID.randomUUID();
  private Skerry alice;
  private SyncedFolder first;
  private SyncedFolder second;

  @BeforeEach
  void open(LocalCluster cluster, @TempDir Path directory) throws IOException {
    alice = cluster.connect("alice");
    alice.files().createDirectory(root, 0755);
    first = new SyncedFolder(directory.resolve("first"), alice, root);
    second = new SyncedFolder(directory.resolve("second"), alice, root);
  }

  @AfterEach
  void close() throws IOException {
    first.close();
    second.close();
    alice.close();
  }

  private static void assertTravels(SyncedFolder from, SyncedFolder to, String path, long maxBytes)
      throws IOException {
    long up = from.sync().uploaded().bytes();
    long down = to.sync().downloaded().bytes();
    assertTrue(up <= maxBytes && down <= maxBytes, up + " bytes up, " + down + " down");
    assertEquals(-1, Files.mismatch(from.file(path), to.file(path)));
  }

  private static void insert(Path file, int at) throws IOException {
    byte[] old = Files.readAllBytes(file);
    Files.write(
        file,
        ByteBuffer.allocate(old.length + 1024)
            .put(old, 0, at)
            .put(Contents.of(at, 1024))
            .put(old, at, old.length - at)
            .array());
  }

  @Test
  void editsRenamesAndDuplicatesSendLittle() throws IOException {
    Files.write(first.file("f"), CONTENT);
    assertTravels(first, second, "f", CONTENT.length);
    Files.copy(first.file("f"), first.file("copy"));
    assertTravels(first, second, "copy", 0);
    insert(first.file("f"), 1_000_000);
    assertTravels(first, second, "f", 1 << 20);
    insert(second.file("f"), 5_000_000);
    assertTravels(second, first, "f", 1 << 20);
    Files.move(first.file("f"), first.file("moved"));
    assertTravels(first, second, "moved", 0);
    Files.createDirectory(first.file("d"));
    Files.copy(first.file("moved"), first.file("d/edited-copy"));
    assertTravels(first, second, "d/edited-copy", 0);
  }

  @Test
  void smallAndMediumFilesTravelInBatches(@TempDir Path directory) throws IOException {
    List<String> calls = new CopyOnWriteArrayList<>();
    Skerry observed = ObservedClient.of(alice, calls::add);
    List<Integer> sizes = List.of(0, 100, 5_000, 20_000, 300_000, 1 << 20);
    try (var up = new SyncedFolder(directory.resolve("up"), observed, root);
        var down = new SyncedFolder(directory.resolve("down"), observed, root)) {
      for (int size : sizes) {
        Files.write(up.file("f" + size), Contents.of(size, size));
      }
      up.sync();
      down.sync();
      calls.removeIf(it -> !it.matches("open.*|create.*|stage"));
      assertEquals(List.of("createAll", "openAll"), calls);
      for (int size : sizes) {
        assertEquals(-1, Files.mismatch(up.file("f" + size), down.file("f" + size)));
      }

      // The layouts from the batch are those in the cluster, so later changes share data.
      Files.copy(down.file("f300000"), down.file("copy"));
      assertTravels(down, up, "copy", 0);
      insert(up.file("f" + (1 << 20)), 900_000);
      assertTravels(up, down, "f" + (1 << 20), 600_000);
    }
  }

  @Test
  void newDirectoriesCostAtMostOneCallEach(@TempDir Path directory) throws IOException {
    int directories = 60;
    List<String> calls = new CopyOnWriteArrayList<>();
    Skerry observed = ObservedClient.of(alice, calls::add);
    try (var up = new SyncedFolder(directory.resolve("up"), observed, root);
        var down = new SyncedFolder(directory.resolve("down"), observed, root)) {
      for (int i = 0; i < 10 * directories; i++) {
        Path parent = Files.createDirectories(up.file("a/b/" + i % directories));
        Files.write(parent.resolve("f" + i), Contents.of(i, 100));
      }
      calls.clear();
      up.sync();
      calls.removeIf("watch"::equals);
      assertTrue(calls.size() < directories / 2, calls::toString);

      calls.clear();
      down.sync();
      calls.removeIf("watch"::equals);
      assertTrue(calls.size() < directories + directories / 2, calls::toString);
    }
  }

  @Test
  void changesJustBeforeABatchIsOpenedAffectOnlyTheirFiles(
      LocalCluster cluster, @TempDir Path folder) throws IOException {
    FileSystem files = alice.files();
    for (String name : List.of("edited", "deleted", "revoked", "untouched")) {
      Contents.write(files, root + "/" + name, new byte[1]);
    }
    ObservedClient.Observer change =
        method -> {
          if (method.equals("openAll") && files.exists(root + "/deleted")) {
            files.truncate(root + "/edited", 2);
            files.delete(root + "/deleted");
            files.setMode(root + "/revoked", 0600);
          }
        };
    try (Skerry bob = cluster.connect("bob");
        var reader = new SyncedFolder(folder, ObservedClient.of(bob, change), root)) {
      SyncReport report = reader.attempt(SyncListener.NONE);

      assertEquals(List.of(), report.problems());
      assertEquals(2, Files.size(reader.file("edited")));
      assertEquals(1, Files.size(reader.file("untouched")));
      assertFalse(Files.exists(reader.file("deleted")) || Files.exists(reader.file("revoked")));
    }
  }

  @Test
  void mediumFileKeepsItsHoles() throws IOException {
    Files.write(first.file("sparse"), new byte[1 << 20]);
    assertTravels(first, second, "sparse", 0);
  }

  private static void abortHalfway(SyncedFolder folder) {
    SyncListener abort =
        new SyncListener() {
          @Override
          public void progress(long entries, long totalEntries, long bytes, long totalBytes) {
            if (bytes >= CONTENT.length / 2) {
              throw new CancellationException();
            }
          }
        };
    assertThrows(CancellationException.class, () -> folder.attempt(abort));
  }

  @Test
  void interruptedTransfersAreInvisibleAndResume() throws IOException {
    Files.write(first.file("f"), CONTENT);
    abortHalfway(first);
    assertFalse(alice.files().exists(root + "/f"));
    assertTrue(first.sync().uploaded().bytes() <= CONTENT.length / 2);
    abortHalfway(second);
    assertFalse(Files.exists(second.file("f")));
    assertTravels(first, second, "f", CONTENT.length / 2);
  }

  @Test
  void revokedPermissionDeletesNothing(LocalCluster cluster, @TempDir Path folder)
      throws IOException {
    alice.files().createDirectory(root + "/d", 0755);
    Contents.write(alice.files(), root + "/d/f", new byte[1]);
    try (Skerry bob = cluster.connect("bob");
        var reader = new SyncedFolder(folder, bob, root)) {
      reader.sync();
      alice.files().setMode(root + "/d", 0710);
      Contents.write(alice.files(), root + "/d/g", new byte[1]);
      assertFalse(reader.attempt(SyncListener.NONE).isComplete());
      assertTrue(Files.exists(reader.file("d/f")));
      alice.files().setMode(root + "/d", 0755);
      assertEquals(1, reader.sync().downloaded().files());
    }
  }
}
