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

/// The client renews open-file leases periodically and reports each closed file once.
@Timeout(60)
final class OpenFileLeaseRenewerTest {
  private static final String PATH = "/demo/file";
  private static final int PAGES = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void renewsLeaseUntilFileIsClosed() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().setLeaseMillis(200);
      try (FileWriter writer =
          cluster.skerry().files().create(PATH, CreateOptions.defaults().overwriting())) {
        writer.write(new byte[1_000]);
      }
      List<LeaseFilesRequest> requests = cluster.sessions().fileLeases();
      long inode;
      try (FileReader first = cluster.skerry().files().open(PATH)) {
        inode = first.status().inode();
        try (FileReader second = cluster.skerry().files().open(PATH)) {
          assertEquals(inode, second.status().inode());
          await(() -> !requests.isEmpty() && last(requests).getHandlesCount() == 2);
          int before = requests.size();
          await(() -> requests.size() >= before + 2);
        }
        await(() -> last(requests).getHandlesCount() == 1);
        assertTrue(requests.stream().allMatch(request -> request.getSession() == 1));
      }
      await(() -> last(requests).getHandlesCount() == 0);
      assertEquals(List.of(inode), last(requests).getClosedList());
      assertEquals(
          1,
          requests.stream().filter(request -> request.getClosedCount() > 0).count(),
          "requests that report a close");
    }
  }

  @Test
  void editorLeasesOnlyItsCurrentVersion() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().setLeaseMillis(200);
      List<LeaseFilesRequest> requests = cluster.sessions().fileLeases();
      try (FileEditor editor = cluster.skerry().files().edit(PATH, CreateOptions.defaults())) {
        for (int i = 0; i < 20; i++) {
          editor.write(i, new byte[1], 0, 1);
          assertEquals(1, editor.read(i, new byte[1], 0, 1));
        }
        int before = requests.size();
        await(() -> requests.size() > before + 1);
        assertEquals(1, last(requests).getHandlesCount());
      }
    }
  }

  @Test
  void unresponsiveNamespaceDoesNotBlockOthers() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.files().setLeaseMillis(40);
      cluster.sessions().ignoreLeasesFor("deaf");
      cluster.skerry().files().create(PATH, CreateOptions.defaults()).close();
      try (FileReader stalled = cluster.skerry().files().open("/deaf/file");
          FileReader healthy = cluster.skerry().files().open(PATH)) {
        assertEquals(stalled.size(), healthy.size());
        await(() -> cluster.sessions().fileLeases().size() > 100);
      }
    }
  }

  @Test
  void p3PagesOfSupersededVersionsAreLeasedInParallel() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      writePages(cluster);
      try (FileReader one = cluster.skerry().files().open(PATH);
          FileReader other = cluster.skerry().files().open(PATH)) {
        assertArrayEquals(one.stream().readAllBytes(), other.stream().readAllBytes());

        cluster.sessions().replaceVersions(2 * PAGES);

        await(() -> cluster.sessions().barrierTrips() >= 3);
      }
    }
  }

  @Test
  void p3PendingChunkLeasesDoNotBlockFileLeases() throws Exception {
    try (FakeCluster cluster = new FakeCluster()) {
      writePages(cluster);
      try (FileReader reader = cluster.skerry().files().open(PATH)) {
        assertEquals(reader.size(), reader.stream().readAllBytes().length);

        // Reached only if duplicate requests for a page accumulate.
        cluster.sessions().replaceVersions(3 * PAGES);
        int before = cluster.sessions().fileLeases().size();

        await(() -> cluster.sessions().fileLeases().size() > before + 20);
        assertEquals(0, cluster.sessions().barrierTrips());
      }
    }
  }

  private static void writePages(FakeCluster cluster) throws IOException {
    cluster.files().setLeaseMillis(40);
    cluster.files().setChunkBytes(FakeFiles.BLOCK_BYTES);
    try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
      writer.write(new byte[PAGES * 2 * FakeFiles.BLOCK_BYTES]);
    }
    cluster.files().simulateNonOwnerReads();
  }

  private static LeaseFilesRequest last(List<LeaseFilesRequest> requests) {
    return requests.get(requests.size() - 1);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).until(condition);
  }
}
