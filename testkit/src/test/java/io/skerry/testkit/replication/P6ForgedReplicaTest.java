package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.proto.health.ProblemCode;
import io.skerry.storage.chunk.ChunkKey;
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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6: a replica that was altered without changing its checksums is never copied. It is reported,
/// and replaced once a good replica is available.
@Tag("e2e")
class P6ForgedReplicaTest {
  private static final List<String> NODES = List.of("s1", "s2", "s3");
  private static final byte[] CONTENT = Contents.of(1, 600_000);

  @TempDir static Path directory;
  private static LocalCluster cluster;
  private static Skerry admin;
  private static CliRun cli;

  @BeforeAll
  static void start() throws IOException {
    ClusterSpec spec = new ClusterSpec(1, 3, 1, "256m").withSetting("placement.groupsPerNode", "4");
    cluster = LocalCluster.start(spec, directory.resolve("cluster"));
    admin = cluster.connect("admin");
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  @Test
  void repairWaitsForGoodSourceAndReplacesForgedOne() throws Exception {
    write("/demo/repaired");
    cluster.stop("s3");
    tamper("s1", StoppedNode::forge);
    tamper("s2", StoppedNode::delete);

    eventually(() -> fetched("s2") > 0 || hasProblem(ProblemCode.REPLICAS_REJECTED));
    double copies = fetched("s2");
    String explained = cli.run(List.of("explain", "s1")).out();

    cluster.restart("s3");
    assertEquals(0, copies, "the forged replica was copied");
    assertTrue(explained.contains("[replicas-rejected]"), explained);
    assertTrue(StatusPages.metric(cluster, "s2", "skerry_storage_digest_mismatches_total") > 0);

    assertRepairedFromThirdNode("/demo/repaired");
  }

  @Test
  void forgedReplicasFoundByReaderAreReportedAndRetained() throws Exception {
    write("/demo/read");
    for (String node : NODES) {
      tamper(node, StoppedNode::forge);
    }
    cluster.awaitStorageNodesUp(3);

    eventually(() -> {
      assertThrows(IOException.class, () -> read("/demo/read"));
      return hasProblem(ProblemCode.NO_GOOD_REPLICA);
    });
    String findings = cli.run(List.of("fsck", "--data")).out();
    assertTrue(findings.contains("/demo/read") && findings.contains("no good replica"), findings);

    tamper("s3", StoppedNode::forge); // restores the data
    assertRepairedFromThirdNode("/demo/read");
  }

  private static void assertRepairedFromThirdNode(String path) throws IOException {
    eventually(() -> admin.cluster().health().problems().isEmpty());
    assertEquals(List.of(1.0, 1.0), List.of(fetched("s1"), fetched("s2")));
    cluster.stop("s3");
    assertArrayEquals(CONTENT, read(path));
    cluster.restart("s3");
  }

  /// Changes the node's newest chunk while the node is stopped.
  private static void tamper(String name, BiConsumer<StoppedNode, ChunkKey> change)
      throws Exception {
    cluster.stop(name);
    try (StoppedNode node = StoppedNode.open(cluster, name)) {
      change.accept(node, Collections.max(node.keys(), Comparator.comparing(ChunkKey::chunk)));
    }
    cluster.restart(name);
  }

  private static void write(String path) throws IOException {
    cluster.awaitStorageNodesUp(3);
    try (Skerry alice = cluster.connect("alice")) {
      Contents.writeToAll(alice.files(), path, CONTENT);
    }
    eventually(() -> admin.cluster().health().missingReplicas() == 0);
  }

  private static byte[] read(String path) throws IOException {
    try (Skerry alice = cluster.connect("alice")) {
      return Contents.read(alice.files(), path);
    }
  }

  private static double fetched(String node) {
    return StatusPages.metric(cluster, node, "skerry_storage_chunks_fetched");
  }

  private static boolean hasProblem(ProblemCode code) throws IOException {
    return HealthQueries.hasProblem(admin.cluster(), code);
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(500)).until(condition);
  }
}
