package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6: in a namespace with one replica, transcoded data is stored as shards from its commit on,
/// even ranges with fewer blocks than data shards. Such shards can be rebuilt, moved and read back.
@Tag("e2e")
class P6ShardRedundancyTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String FILE = "/single/file";
  private static final int HOLES = 8;
  private static final int HOLE_BYTES = 1_000;

  @TempDir Path directory;

  @Test
  void transcodedDataNeverDependsOnOneReplica() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 5, 1, "192m")
            .withCapacity(1L << 30)
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "5s")
            .withSetting("openFileLease", "2s")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry skerry = cluster.connect("admin")) {
      ClusterAdmin admin = skerry.cluster();
      admin.createNamespace(TestNamespaces.plain("single").withReplicas(1, 1));
      setScheme(admin, new ErasureScheme(2, 1), Duration.ofSeconds(1));
      byte[] content = Contents.of(1, 2 << 20);
      Contents.write(skerry.files(), FILE, content);
      cluster.addWorker("w1");
      eventually(() -> assertEquals(content.length, status(admin).erasureCodedBytes()));
      for (int hole = 0; hole < HOLES; hole++) {
        int offset = (2 * hole + 1) * HOLE_BYTES;
        skerry.files().punchHole(FILE, offset, HOLE_BYTES);
        Arrays.fill(content, offset, offset + HOLE_BYTES, (byte) 0);
      }

      setScheme(admin, new ErasureScheme(3, 1), Duration.ofDays(1));
      admin.startTranscode("single");
      eventually(() -> assertEquals(0, status(admin).transcodeBytes()));

      assertEquals(content.length - HOLES * HOLE_BYTES, status(admin).erasureCodedBytes());
      cluster.kill("s1");
      assertArrayEquals(content, Contents.read(skerry.files(), FILE));
      eventually(() -> assertTrue(chunksFetched(cluster) > 0));
      cluster.restart("s1");
      eventually(() -> admin.drainNode("s2"));
      eventually(() -> admin.removeNode("s2", /* lost= */ false));
      cluster.kill("s3");
      assertArrayEquals(content, Contents.read(skerry.files(), FILE));
    }
  }

  private static long chunksFetched(LocalCluster cluster) throws Exception {
    long sum = 0;
    for (String node : List.of("s2", "s3", "s4", "s5")) {
      sum += (long) StatusPages.metric(cluster, node, "skerry_storage_chunks_fetched");
    }
    return sum;
  }

  private static void setScheme(ClusterAdmin admin, ErasureScheme scheme, Duration after)
      throws IOException {
    admin.updateNamespace(
        "single",
        NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.of(scheme))
            .with(NamespaceSetting.ERASURE_CODING_AFTER, after));
  }

  private static NamespaceStatus status(ClusterAdmin admin) throws IOException {
    return admin.namespaces().stream()
        .filter(it -> it.name().equals("single"))
        .findAny()
        .orElseThrow();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(assertion);
  }
}
