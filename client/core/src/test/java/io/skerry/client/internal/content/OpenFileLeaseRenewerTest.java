package io.skerry.client.internal.content;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeFiles;
import io.skerry.proto.rpc.LeaseFilesRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A client says again and again what it has open, and once what it has closed.
@Timeout(60)
final class OpenFileLeaseRenewerTest {
  private static final String PATH = "/demo/file";
  private static final int PAGES = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void whatIsOpenIsToldUntilItIsClosed() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().holdFor(200);
      try (FileWriter writer =
          cluster.skerry().files().create(PATH, CreateOptions.defaults().overwriting())) {
        writer.write(new byte[1_000]);
      }
      List<LeaseFilesRequest> holds = cluster.sessions().holds();
      long inode;
      try (FileReader first = cluster.skerry().files().open(PATH)) {
        inode = first.status().inode();
        try (FileReader second = cluster.skerry().files().open(PATH)) {
          assertEquals(inode, second.status().inode());
          await(() -> !holds.isEmpty() && last(holds).getHandlesCount() == 2);
          int told = holds.size();
          await(() -> holds.size() >= told + 2);
        }
        await(() -> last(holds).getHandlesCount() == 1);
        assertTrue(holds.stream().allMatch(hold -> hold.getSession() == 1));
      }
      await(() -> last(holds).getHandlesCount() == 0);
      assertEquals(List.of(inode), last(holds).getClosedList());
      assertEquals(
          1, holds.stream().filter(hold -> hold.getClosedCount() > 0).count(), "closings told");
    }
  }

  @Test
  void anEditorHoldsOnlyTheVersionThatItReads() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().holdFor(200);
      List<LeaseFilesRequest> holds = cluster.sessions().holds();
      try (FileEditor editor = cluster.skerry().files().edit(PATH, CreateOptions.defaults())) {
        for (int i = 0; i < 20; i++) {
          editor.write(i, new byte[1], 0, 1);
          assertEquals(1, editor.read(i, new byte[1], 0, 1));
        }
        int told = holds.size();
        await(() -> holds.size() > told + 1);
        assertEquals(1, last(holds).getHandlesCount());
      }
    }
  }

  @Test
  void aNamespaceThatDoesNotAnswerHoldsUpNoOther() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().holdFor(40);
      cluster.sessions().deafTo("deaf");
      cluster.skerry().files().create(PATH, CreateOptions.defaults()).close();
      try (FileReader unheard = cluster.skerry().files().open("/deaf/file");
          FileReader heard = cluster.skerry().files().open(PATH)) {
        assertEquals(unheard.size(), heard.size());
        await(() -> cluster.sessions().holds().size() > 100);
      }
    }
  }

  @Test
  void p3ThePagesOfVersionsThatAreGoneAreHeldSideBySide() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      writePages(cluster);
      try (FileReader one = cluster.skerry().files().open(PATH);
          FileReader other = cluster.skerry().files().open(PATH)) {
        assertArrayEquals(one.stream().readAllBytes(), other.stream().readAllBytes());

        cluster.sessions().replaceVersions(2 * PAGES);

        await(() -> cluster.sessions().gatherings() >= 3);
      }
    }
  }

  @Test
  void p3FilesAreToldOfWhileChunksWaitToBeHeld() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      writePages(cluster);
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        assertEquals(reader.size(), reader.stream().readAllBytes().length);

        cluster.sessions().replaceVersions(3 * PAGES); // never, unless calls for a page pile up
        int told = cluster.sessions().holds().size();

        await(() -> cluster.sessions().holds().size() > told + 20);
        assertEquals(0, cluster.sessions().gatherings());
      }
    }
  }

  private static void writePages(FakeCluster cluster) throws IOException {
    cluster.files().holdFor(40);
    cluster.files().chunkBytes(FakeFiles.BLOCK_BYTES);
    try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
      writer.write(new byte[PAGES * 2 * FakeFiles.BLOCK_BYTES]);
    }
    cluster.files().readByStrangers();
  }

  private static LeaseFilesRequest last(List<LeaseFilesRequest> holds) {
    return holds.get(holds.size() - 1);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).until(condition);
  }
}
