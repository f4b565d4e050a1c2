package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.TreeEntry;
import io.skerry.client.admin.KeyStatus;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import io.skerry.testkit.support.StoppedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6: erasure-coded data survives the loss of any two nodes and is rebuilt without affecting
/// readers. Combines compression, key rotation, clones, snapshots and permanent node loss in one
/// namespace.
@Tag("e2e")
class P6ErasureCodingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(300);
  private static final int LEASE_MILLIS = 4_000;

  /// One node per rs-4-2 shard, plus a spare.
  private static final int NODES = 7;

  /// Two chunks.
  private static final int LARGE = (17 << 20) + 4_711;

  private static final String SNAPSHOT = "/demo/.snapshots/before";
  private static final String CHUNKS = "skerry_storage_chunks ";

  @TempDir Path directory;

  private final Map<String, byte[]> written = new TreeMap<>();

  @Test
  void erasureCodedDataSurvivesNodeLossAndIsRebuilt() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, NODES, 1, "192m")
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "5s")
            .withSetting("openFileLease", LEASE_MILLIS + "ms")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry alice = cluster.connect("alice");
        Skerry admin = cluster.connect("admin")) {
      enableErasureCoding(admin);
      writeSnapshot(alice);
      write(alice, "/demo/large", Contents.of(1, LARGE));
      write(alice, "/demo/text", Contents.compressible(2, 5 << 20));
      write(alice, "/demo/small", Contents.of(3, 300_000));
      alice.files().cloneFile("/demo/text", "/demo/clone", 0644);
      written.put("/demo/clone", written.get("/demo/text"));
      try (FileReader reader = alice.files().open("/demo/large")) {
        cluster.addWorker("w1");
        await()
            .atMost(TIMEOUT)
            .pollInterval(POLL)
            .until(
                () -> StatusPages.metric(cluster, "w1", "skerry_worker_chunks_encoded_total") >= 4);
        assertReadable(alice);
        // Four chunks with six shards each, and two with three replicas.
        awaitChunks(cluster, 4 * 6 + 2 * 3);
        assertReaderKeepsVersion(alice, reader);
      }
      assertListedLocationsMatchReaders(alice);

      cluster.kill("s1");
      assertReadable(alice);
      rotateKey(admin);
      cluster.kill("s2");
      assertReadable(alice);
      awaitDown(admin, "s1");
      cluster.restart("s2");
      awaitHealthy(admin);

      cluster.kill("s3");
      cluster.kill("s4");
      try (Skerry fresh = cluster.connect("alice")) {
        assertReadable(fresh);
      }
      List.of("s3", "s4").forEach(cluster::restart);
      assertCorruptShardIsRebuilt(cluster, admin);
      assertDeleteFreesAllChunks(cluster, alice);
      assertMissingShardIsReported(cluster, admin);
    }
  }

  private static void enableErasureCoding(Skerry admin) throws Exception {
    admin
        .cluster()
        .updateNamespace(
            "demo",
            NamespaceSettings.of(
                    NamespaceSetting.ERASURE_CODING, Optional.of(new ErasureScheme(4, 2)))
                .with(NamespaceSetting.ERASURE_CODING_AFTER, Duration.ofSeconds(1)));
  }

  /// Leaves a replicated and an erasure-coded file that only a snapshot references.
  private void writeSnapshot(Skerry alice) throws IOException {
    List<Integer> sizes = List.of(300_000, 5 << 20);
    for (int size : sizes) {
      Contents.write(alice.files(), "/demo/old" + size, Contents.of(size, size));
    }
    alice.files().snapshots().create("demo", "before");
    for (int size : sizes) {
      alice.files().delete("/demo/old" + size);
      written.put(SNAPSHOT + "/old" + size, Contents.of(size, size));
    }
  }

  /// Returns once the previous key is destroyed.
  private static void rotateKey(Skerry admin) throws IOException {
    admin.cluster().keys().rotate("demo");
    KeyStatus rotated = new KeyStatus("demo", 2, 0, 100, /* erased= */ false, Optional.empty());
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> admin.cluster().keys().list().contains(rotated));
  }

  private void assertReaderKeepsVersion(Skerry alice, FileReader reader) throws IOException {
    byte[] before = written.get("/demo/large");
    // supersedes the reader's version; its replicas are already deleted
    append(alice, "/demo/large");
    byte[] all = new byte[LARGE];
    for (int offset = 0; offset < all.length; ) {
      offset += reader.read(offset, all, offset, all.length - offset);
    }
    assertArrayEquals(before, all);
  }

  /// Includes holes that start and end inside a shard.
  private static void assertListedLocationsMatchReaders(Skerry alice) throws IOException {
    alice.files().cloneFile("/demo/large", "/demo/holes", 0644);
    alice.files().punchHole("/demo/holes", 4_000_000, 300_000);
    alice.files().truncate("/demo/holes", 2L * LARGE);
    Iterator<TreeEntry> entries = alice.files().walk("/demo", 1, /* withLocations= */ true);
    do {
      TreeEntry entry = entries.next();
      try (FileReader reader = alice.files().open(entry.status().path())) {
        assertEquals(reader.locations(0, Long.MAX_VALUE), entry.locations().orElseThrow());
      }
    } while (entries.hasNext());
    alice.files().delete("/demo/holes");
  }

  private void append(Skerry alice, String file) throws IOException {
    try (FileWriter writer = alice.files().create(file, CreateOptions.defaults().appending())) {
      writer.write(new byte[1]);
    }
    written.computeIfPresent(
        file, (name, previous) -> Arrays.copyOf(previous, previous.length + 1));
  }

  /// Six nodes remain, so each stores one shard of every erasure-coded chunk.
  private static void assertCorruptShardIsRebuilt(LocalCluster cluster, Skerry admin)
      throws Exception {
    cluster.stop("s5");
    StoppedNode.flipBytes(cluster, "s5", 1);
    cluster.server("s5").configure("scrub.interval", "3s");
    cluster.restart("s5");
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .until(() -> StatusPages.metric(cluster, "s5", "skerry_storage_chunks_fetched") > 0);
    awaitHealthy(admin);
  }

  private void assertMissingShardIsReported(LocalCluster cluster, Skerry admin) throws Exception {
    CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
    cluster.stop("s6");
    awaitDown(admin, "s6");
    cli.succeed("node", "remove", "s6", "--lost");
    assertTrue(HealthQueries.hasProblem(admin.cluster(), ProblemCode.PLACEMENT_UNDERSIZED));
  }

  private void assertDeleteFreesAllChunks(LocalCluster cluster, Skerry alice) throws Exception {
    for (String file : written.keySet()) {
      if (!file.startsWith(SNAPSHOT)) {
        alice.files().delete(file);
      }
    }
    alice.files().snapshots().delete("demo", "before");
    awaitChunks(cluster, 0);
  }

  private void write(Skerry alice, String file, byte[] content) throws IOException {
    Contents.write(alice.files(), file, content);
    written.put(file, content);
  }

  private void assertReadable(Skerry alice) throws IOException {
    for (Map.Entry<String, byte[]> file : written.entrySet()) {
      assertArrayEquals(file.getValue(), Contents.read(alice.files(), file.getKey()), file::getKey);
    }
  }

  private static void awaitChunks(LocalCluster cluster, int expected) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .untilAsserted(() -> assertEquals(expected, chunks(cluster)));
  }

  private static int chunks(LocalCluster cluster) throws Exception {
    int sum = 0;
    for (int i = 1; i <= NODES; i++) {
      sum += (int) StatusPages.metric(cluster, "s" + i, CHUNKS);
    }
    return sum;
  }

  private static void awaitDown(Skerry admin, String node) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() ->
            admin.cluster().describe().nodes().stream()
                .anyMatch(candidate -> candidate.name().equals(node) && !candidate.isUp()));
  }

  private static void awaitHealthy(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .untilAsserted(() -> assertEquals(List.of(), admin.cluster().health().problems()));
  }
}
