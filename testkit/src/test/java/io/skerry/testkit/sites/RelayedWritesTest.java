package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.stats.TransferStatistics.NodeTransfer;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client at a different site from all storage nodes sends its data once, and one node forwards
/// it to the others.
@Tag("e2e")
@Tag("long")
class RelayedWritesTest {
  private static final int CHUNK = 16 << 20;
  private static final int LENGTH = 5 * CHUNK + 77;

  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.start(
            new ClusterSpec(1, 4, 1, "256m").withProcesses("s."), directory.resolve("cluster"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Skerry remoteClient() {
    return Skerry.connect(cluster.config("alice", "b"));
  }

  private static long bytesSent(Skerry client) {
    return client.statistics().nodes().stream().mapToLong(NodeTransfer::bytesWritten).sum();
  }

  /// Returns the node that has received the most data from the client.
  private static String relay(Skerry client) {
    return client.statistics().nodes().stream()
        .max(Comparator.comparingLong(NodeTransfer::bytesWritten))
        .orElseThrow()
        .name();
  }

  @Test
  void remoteClientSendsDataOnceForThreeReplicas() throws Exception {
    byte[] content = Contents.of(1, LENGTH);
    try (Skerry alice = remoteClient();
        Skerry local = cluster.connect("alice");
        Skerry admin = cluster.connect("admin")) {
      write(alice, "/demo/once", content, none -> {});
      // A node that stalls on a busy machine makes the client send a chunk again.
      assertTrue(bytesSent(alice) < 2L * LENGTH, bytesSent(alice) + " bytes sent");
      Contents.writeToAll(local.files(), "/demo/thrice", content);
      assertTrue(bytesSent(local) > LENGTH * 2.9, bytesSent(local) + " bytes sent");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertEquals(List.of(), admin.cluster().health().problems()));
      assertArrayEquals(content, Contents.read(local.files(), "/demo/once"));
    }
  }

  @Test
  @Timeout(300)
  void writeSurvivesRelayCrashOrHang() throws Exception {
    byte[] content = Contents.of(2, LENGTH);
    try (Skerry alice = remoteClient()) {
      for (Consumer<String> fault : List.<Consumer<String>>of(cluster::kill, cluster::pause)) {
        String[] victim = {""};
        write(
            alice,
            "/demo/through-trouble",
            content,
            writer -> {
              victim[0] = relay(alice);
              fault.accept(victim[0]);
            });
        assertArrayEquals(content, Contents.read(alice.files(), "/demo/through-trouble"));
        if (cluster.server(victim[0]).isAlive()) {
          cluster.resume(victim[0]);
        } else {
          cluster.restart(victim[0]);
        }
        cluster.awaitStorageNodesUp(4);
      }
    }
  }

  /// @param midway runs when three chunks have been sent
  private static void write(Skerry client, String path, byte[] content, Consumer<FileWriter> midway)
      throws Exception {
    CreateOptions options = CreateOptions.defaults().overwriting();
    try (FileWriter writer = client.files().create(path, options)) {
      writer.write(content, 0, 3 * CHUNK);
      writer.sync();
      midway.accept(writer);
      writer.write(content, 3 * CHUNK, content.length - 3 * CHUNK);
    }
  }
}
