package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferListener;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.local.LocalStore;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Interrupts and disturbs the transfer engine in the middle of a large file.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class TransferInterruptionTest {
  private static final int HALF = 9 << 20;
  private static final byte[] DATA = Contents.of(1, 2 * HALF);

  @TempDir Path home;
  @TempDir Path cache;
  private final String root = "/demo/interrupted-" + UUID.randomUUID();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private Skerry alice;

  private interface Disturbance {
    void apply(Transfer transfer) throws IOException;
  }

  @BeforeEach
  void connect(LocalCluster cluster) throws IOException {
    alice = cluster.connect("alice");
    alice.files().createDirectory(root, 0755);
    Files.write(home.resolve("f"), DATA);
  }

  @AfterEach
  void disconnect() throws IOException {
    alice.files().deleteTreePermanently(root);
    alice.close();
  }

  /// Copies "f" up or down, and returns the number of bytes transferred.
  private long copy(boolean up, Disturbance halfway, Flag... flags) throws IOException {
    AtomicLong bytes = new AtomicLong();
    AtomicReference<Transfer> running = new AtomicReference<>();
    TransferListener listener =
        new TransferListener() {
          @Override
          public void failed(Throwable failure) {
            failures.add(failure);
          }

          @Override
          public void advanced(long count, boolean transferred) {
            if (transferred && bytes.getAndAdd(count) < HALF && bytes.get() >= HALF) {
              assertDoesNotThrow(() -> halfway.apply(Objects.requireNonNull(running.get())));
            }
          }
        };
    List<Store> stores =
        List.of(
            new LocalStore(cache, false, ProcessEnvironment.ofProcess()), new ClusterStore(alice));
    List<Location> paths = List.of(Location.of(home + "/f"), Location.of(root + "/f"));
    int from = up ? 0 : 1;
    try (Transfer transfer =
        new Transfer(
            stores.get(from),
            stores.get(1 - from),
            new TransferSettings(2, PathFilter.ALL, Set.of(flags)),
            listener)) {
      running.set(transfer);
      transfer.copy(stores.get(from).find(paths.get(from)).orElseThrow(), paths.get(1 - from));
    }
    return bytes.get();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  @Test
  void cancelledTransfersLeaveNothingVisibleAndResume() throws IOException {
    copy(true, Transfer::cancel);
    assertEquals(List.of(), alice.files().list(root).toList());
    assertEquals(HALF, copy(true, _ -> {}, Flag.RESUME));
    assertEquals(0, copy(true, _ -> {}, Flag.RESUME));

    Files.delete(home.resolve("f"));
    copy(false, Transfer::cancel);
    assertEquals(List.of(), list(home));
    assertEquals(HALF, copy(false, _ -> {}, Flag.RESUME));
    assertArrayEquals(DATA, Files.readAllBytes(home.resolve("f")));
    assertEquals(List.of(), list(cache));
    assertEquals(List.of(), failures);
  }

  @Test
  void aSourceThatChangedIsNeitherResumedNorPublished() throws IOException {
    Path file = home.resolve("f");
    copy(true, _ -> Files.write(file, new byte[] {1}, StandardOpenOption.APPEND));
    assertTrue(failures.removeFirst().toString().contains("changed while it was read"));
    assertFalse(alice.files().exists(root + "/f"));

    copy(true, Transfer::cancel);
    FileTime mtime = Files.getLastModifiedTime(file);
    Files.write(file, new byte[100], StandardOpenOption.WRITE);
    Files.setLastModifiedTime(file, mtime);
    copy(true, _ -> {}, Flag.RESUME);
    assertArrayEquals(Files.readAllBytes(file), Contents.read(alice.files(), root + "/f"));
  }

  @Test
  void aDownloadCleansUpAfterAKilledOneAndKeepsAFileCreatedMeanwhile() throws IOException {
    copy(true, _ -> {});
    Path file = home.resolve("f");
    Files.delete(file);
    copy(false, Transfer::cancel);
    Path partial = list(cache).getFirst();
    Files.move(partial, home.resolve(partial.getFileName()));

    copy(false, _ -> Files.writeString(file, "mine"));
    assertInstanceOf(FileAlreadyExistsException.class, failures.getFirst());
    assertEquals("mine", Files.readString(file));
    assertEquals(List.of(file), list(home));
  }

  @Test
  void aSparseDownloadResumesUnlessItsPartialFileIsDamaged() throws IOException {
    copy(true, _ -> {});
    alice.files().punchHole(root + "/f", 1 << 19, 3 << 20);
    byte[] expected = Contents.read(alice.files(), root + "/f");
    for (boolean damage : List.of(false, true)) {
      Files.delete(home.resolve("f"));
      copy(false, Transfer::cancel);
      if (damage) {
        Files.writeString(list(cache).getFirst(), "damage", StandardOpenOption.WRITE);
      }
      assertEquals(damage, copy(false, _ -> {}, Flag.RESUME) > HALF);
      assertArrayEquals(expected, Files.readAllBytes(home.resolve("f")));
    }
  }
}
