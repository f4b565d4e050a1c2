package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// P6: data is transcoded to another erasure scheme and back to replicas while servers crash,
/// without affecting readers. The cluster can then shrink.
@Tag("e2e")
@Tag("long")
class P6TranscodeTest {
  /// Allows for one failed encoding task, which is retried after two minutes.
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final Duration AGE = Duration.ofSeconds(1);

  /// A single chunk that exceeds the largest chunk a worker can write.
  private static final byte[] LARGE = Contents.of(1, 34 << 20);

  private static final byte[] TEXT = Contents.compressible(2, 3 << 20);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void transcodesToAnotherSchemeAndBackToReplicas() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 4, 1, "192m")
            .withProcesses("w1")
            .withCapacity(1L << 30)
            .withSetting("openFileLease", "2s")
            .withSetting("nodeLease", "3s")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry admin = Skerry.connect(cluster.config("admin", "a").withMemoryBytes(128L << 20))) {
      ClusterAdmin clusterAdmin = admin.cluster();
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice"));
      createErasureCodedNamespace(clusterAdmin);
      Contents.write(admin.files(), "/old/large", LARGE);
      Contents.write(admin.files(), "/old/text", TEXT);
      admin.files().cloneFile("/old/text", "/old/clone", 0600);
      FileStatus before = admin.files().stat("/old/large");
      cluster.addWorker("w1");
      await()
          .atMost(TIMEOUT)
          .until(() ->
              namespaceStatus(clusterAdmin).erasureCodedBytes() == LARGE.length + TEXT.length);
      awaitChunks(cluster, 2 * 4);
      assertThrows(SkerryException.class, () -> clusterAdmin.drainNode("s4"));

      try (FileReader reader = admin.files().open("/old/large")) {
        transcodeToAnotherScheme(cluster, clusterAdmin, cli);
        byte[] read = new byte[LARGE.length];
        for (int offset = 0; offset < read.length; ) {
          offset += reader.read(offset, read, offset, read.length - offset);
        }
        assertArrayEquals(LARGE, read);
      }
      clusterAdmin.updateNamespace(
          "old", NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.empty()));
      cluster.kill("s1");
      assertEquals(LARGE.length + 2L * TEXT.length, clusterAdmin.startTranscode("old"));
      await().atMost(TIMEOUT).until(() -> namespaceStatus(clusterAdmin).transcodeBytes() == 0);
      assertEquals(0, namespaceStatus(clusterAdmin).erasureCodedBytes());
      cluster.restart("s1");

      awaitChunks(cluster, 5 * 2);
      await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> clusterAdmin.drainNode("s4"));
      assertEquals(before, admin.files().stat("/old/large"));
      assertArrayEquals(LARGE, Contents.read(admin.files(), "/old/large"));
      assertArrayEquals(TEXT, Contents.read(admin.files(), "/old/text"));
      assertArrayEquals(TEXT, Contents.read(admin.files(), "/old/clone"));
      cli.succeed("fsck");
    }
  }

  private static void createErasureCodedNamespace(ClusterAdmin clusterAdmin) throws Exception {
    clusterAdmin.createNamespace(
        TestNamespaces.plain("old").withReplicas(2, 2).withSizes(1 << 16, 64 << 20));
    clusterAdmin.updateNamespace(
        "old",
        NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.of(new ErasureScheme(3, 1)))
            .with(NamespaceSetting.ERASURE_CODING_AFTER, AGE));
  }

  /// Also verifies that a transcode continues after the metadata server restarts.
  private static void transcodeToAnotherScheme(
      LocalCluster cluster, ClusterAdmin clusterAdmin, CliRun cli) throws IOException {
    clusterAdmin.updateNamespace(
        "old",
        NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.of(new ErasureScheme(2, 1)))
            .with(NamespaceSetting.ERASURE_CODING_AFTER, AGE));
    String refusal = cli.run(List.of("--as", "alice", "namespace", "transcode", "old")).err();
    assertTrue(refusal.contains("administrator"), refusal);
    cluster.pause("w1");
    String output = cli.succeed("namespace", "transcode", "old");
    assertTrue(output.contains("up to 37M to rs-2-1"), output);
    cli.succeed("namespace", "transcode", "old", "--stop");
    assertEquals(0, namespaceStatus(clusterAdmin).transcodeBytes());
    clusterAdmin.startTranscode("old");
    cluster.kill("m1");
    cluster.restart("m1");
    cluster.resume("w1");

    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> namespaceStatus(clusterAdmin).transcodeBytes() == 0);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            namespaceStatus(clusterAdmin).erasureCodedBytes() == LARGE.length + 2L * TEXT.length);
    // Three chunks for the large file, and one each for the text file and its clone.
    awaitChunks(cluster, 5 * 3);
  }

  private static NamespaceStatus namespaceStatus(ClusterAdmin clusterAdmin) throws IOException {
    return clusterAdmin.namespaces().stream()
        .filter(it -> it.name().equals("old"))
        .findAny()
        .orElseThrow();
  }

  private static void awaitChunks(LocalCluster cluster, int expected) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(() -> {
          int sum = 0;
          for (String node : List.of("s1", "s2", "s3", "s4")) {
            sum += (int) StatusPages.metric(cluster, node, "skerry_storage_chunks ");
          }
          assertEquals(expected, sum);
        });
  }
}
