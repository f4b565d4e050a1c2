package io.skerry.testkit.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.sync.SyncListener;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CancellationException;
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
      alice.files().setMode(root + "/d", 0700);
      Contents.write(alice.files(), root + "/d/g", new byte[1]);
      assertFalse(reader.attempt(SyncListener.NONE).isComplete());
      assertTrue(Files.exists(reader.file("d/f")));
      alice.files().setMode(root + "/d", 0755);
      assertEquals(1, reader.sync().downloaded().files());
    }
  }
}
