package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P9: out-of-band changes to a storage node are detected within seconds, reported by `health` and
/// repaired. Missing or mismatched chunks are fetched again, unreferenced chunks are deleted, and
/// chunks of an older incarnation are retained. Scrubs and reads detect corrupt replicas, which are
/// then replaced.
@Tag("e2e")
@Tag("long")
@Order(1)
class P9ConvergenceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int FILES = 24;
  private static final int UNREFERENCED_CHUNKS = 5;

  private static final int CORRUPT_FILES = 8;

  @TempDir static Path directory;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    ClusterSpec spec = new ClusterSpec(1, 3, 1, "256m").withSetting("placement.groupsPerNode", "4");
    cluster = LocalCluster.start(spec, directory.resolve("cluster"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void outOfBandChangesAreDetectedAndRepaired() throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      try (Skerry alice = cluster.connect("alice")) {
        write(alice, 0, FILES / 2);
      }
      abandonUpload(cluster);
      try (Skerry alice = cluster.connect("alice")) {
        write(alice, FILES / 2, FILES);
      }
      awaitHealthy(admin);
      cluster.stop("s1");
      Tampered tampered;
      try (StoppedNode node = StoppedNode.open(cluster, "s1")) {
        tampered = tamper(node);
      }
      cluster.restart("s1");
      await().atMost(TIMEOUT).pollInterval(POLL).until(() -> inconsistent(admin) == 1);
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      await().atMost(TIMEOUT).pollInterval(POLL).ignoreExceptions().until(() -> isRepaired(admin));
      assertEquals(
          List.of(Subject.storageNode("s1")),
          subjects(admin),
          "the old chunk must be retained and reported");
      assertTrue(cli.run(List.of("explain", "s1")).out().contains("the chunks are retained"));
      awaitDeleted(cluster, tampered);
      assertNodeHasAllFiles(cluster, "s1");
    }
  }

  @Test
  void corruptionIsDetectedByScrubOrReadAndRepaired() throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < CORRUPT_FILES; i++) {
        Contents.write(alice.files(), "/demo/r" + i, Contents.of(i, corruptFileLength(i)));
      }
      awaitFullyReplicated(admin);
      cluster.stop("s1");
      int found = corrupt("s1", Integer.MAX_VALUE);
      assertTrue(found > 2, "too few corrupt chunks: " + found);
      cluster.server("s1").configure("scrub.interval", "6s");
      cluster.restart("s1");
      awaitReplaced("s1", found);

      cluster.stop("s2");
      assertEquals(1, corrupt("s2", 1));
      cluster.restart("s2");
      cluster.awaitStorageNodesUp(3);
      await().atMost(TIMEOUT).pollInterval(POLL).until(() -> readDetectsCorruption("s2"));
      awaitReplaced("s2", 1);
    }
    assertNoCorruption(List.of("s1", "s2"));
  }

  /// Reads the largest file with a new client, which has no preferred replica, and returns whether
  /// `node` has detected the corruption.
  private static boolean readDetectsCorruption(String node) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      byte[] expected = Contents.of(0, corruptFileLength(0));
      assertArrayEquals(expected, Contents.read(alice.files(), "/demo/r0"));
    }
    return StatusPages.metric(cluster, node, "skerry_storage_scrub_corrupt_replicas_total") == 1;
  }

  private static void awaitFullyReplicated(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .until(() -> admin.cluster().health().missingReplicas() == 0);
  }

  private static void assertNoCorruption(List<String> nodes) throws Exception {
    for (String node : nodes) {
      cluster.stop(node);
      try (StoppedNode stopped = StoppedNode.open(cluster, node)) {
        assertEquals(List.of(), stopped.corruptChunks(), node);
      }
      cluster.restart(node);
    }
    cluster.awaitStorageNodesUp(3);
  }

  /// P6 and P7: corrupt replicas are retained while no good one exists, and are repaired when one
  /// returns.
  @Test
  void corruptReplicasAreRetainedUntilGoodOneReturns() throws Exception {
    byte[] content = Contents.of(1, 6_000_000); // the largest file on each disk
    List<String> nodes = List.of("s1", "s2", "s3");
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), "/demo/rotten", content);
      awaitFullyReplicated(admin);
      nodes.forEach(cluster::stop);
      for (String node : nodes) {
        assertEquals(1, corrupt(node, 1));
      }
      nodes.forEach(cluster::restart);
      cluster.awaitStorageNodesUp(3);
      await()
          .atMost(TIMEOUT)
          .pollInterval(POLL)
          .until(() -> {
            assertThrows(IOException.class, () -> Contents.read(alice.files(), "/demo/rotten"));
            return HealthQueries.hasProblem(admin.cluster(), ProblemCode.NO_GOOD_REPLICA);
          });
      cluster.stop("s3");
      assertEquals(0, corrupt("s3", 1), "flipping the bit again must restore the replica");
      cluster.restart("s3");
      awaitFullyReplicated(admin);
      assertArrayEquals(content, Contents.read(alice.files(), "/demo/rotten"));
    }
    assertNoCorruption(List.of("s1", "s2"));
  }

  /// File 0 is the largest.
  private static int corruptFileLength(int i) {
    return i == 0 ? 4_000_000 : i % 4 == 0 ? 1_000_000 : 80_000 + i;
  }

  /// Flips bytes on a stopped node.
  ///
  /// @return the number of corrupt chunks
  private static int corrupt(String node, int chunks) throws Exception {
    StoppedNode.flipBytes(cluster, node, chunks);
    try (StoppedNode stopped = StoppedNode.open(cluster, node)) {
      return stopped.corruptChunks().size();
    }
  }

  /// Waits until no corrupt replica remains. This can take minutes: an unreferenced chunk is
  /// deleted after one minute instead of being fetched, and a report that the leader missed is
  /// resent after one minute.
  private static void awaitReplaced(String node, int replicas) {
    await()
        .atMost(TIMEOUT.multipliedBy(3))
        .pollInterval(POLL)
        .until(() ->
            StatusPages.metric(cluster, node, "skerry_storage_scrub_corrupt_replicas_total")
                    >= replicas
                && StatusPages.metric(cluster, node, "skerry_storage_corrupt_replicas") == 0);
    assertEquals(
        replicas, StatusPages.metric(cluster, node, "skerry_storage_scrub_corrupt_replicas_total"));
    assertTrue(StatusPages.metric(cluster, node, "skerry_storage_chunks_fetched") > 0);
  }

  private static void write(Skerry alice, int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      Contents.write(alice.files(), "/demo/f" + i, Contents.of(i, lengthOf(i)));
    }
  }

  /// Leaves chunk IDs that were allocated but never committed.
  private static void abandonUpload(LocalCluster cluster) throws Exception {
    Skerry alice = cluster.connect("alice");
    alice.files().create("/demo/abandoned", CreateOptions.defaults()).write(new byte[40 << 20]);
    alice.close();
  }

  /// The chunks injected into a node: unreferenced ones, and one from an older incarnation.
  private record Tampered(Set<ChunkKey> unreferenced, ChunkKey old) {}

  /// Within one placement group, deletes one chunk, replaces the data of another, and adds several
  /// unreferenced chunks and one from an older incarnation.
  private static Tampered tamper(StoppedNode node) {
    List<ChunkRecord> chunks = node.chunksOfLargestPlacementGroup();
    assertTrue(chunks.size() >= 2, "too few chunks in the placement group: " + chunks);
    ChunkKey first = chunks.get(0).key();
    node.delete(first);
    ChunkKey second = chunks.get(1).key();
    node.delete(second);
    node.write(second, 3);
    Set<Long> used = node.counters(first.chunk().group());
    used.add(first.chunk().low());
    Set<ChunkKey> unreferenced =
        LongStream.range(Collections.min(used), Collections.max(used))
            .filter(counter -> !used.contains(counter))
            .limit(UNREFERENCED_CHUNKS)
            .mapToObj(counter -> id(first, 0, counter))
            .collect(Collectors.toSet());
    assertFalse(unreferenced.isEmpty(), "no unused chunk ID between: " + used);
    unreferenced.forEach(key -> node.write(key, 1));
    ChunkKey old = id(first, 1, 3);
    node.write(old, 1);
    return new Tampered(unreferenced, old);
  }

  private static ChunkKey id(ChunkKey template, int incarnationsBefore, long counter) {
    ChunkId chunk = template.chunk();
    return new ChunkKey(
        template.pg(),
        ChunkId.of(chunk.incarnation() - incarnationsBefore, chunk.group(), counter));
  }

  private static void awaitDeleted(LocalCluster cluster, Tampered tampered) throws Exception {
    int deleted = tampered.unreferenced().size();
    await()
        // A new leader first waits for clients to report the chunks that they are reading.
        .atMost(TIMEOUT.multipliedBy(2))
        .pollInterval(POLL)
        .until(() -> StatusPages.metric(cluster, "s1", "skerry_storage_chunks_deleted") >= deleted);
    cluster.stop("s1");
    try (StoppedNode node = StoppedNode.open(cluster, "s1")) {
      for (ChunkKey key : tampered.unreferenced()) {
        assertEquals(Optional.empty(), node.find(key), "an unreferenced chunk must be deleted");
      }
      assertTrue(
          node.find(tampered.old()).isPresent(),
          "a chunk of an older incarnation must be retained");
    }
    cluster.restart("s1");
    cluster.awaitStorageNodesUp(3);
  }

  /// Reads every file with all other storage nodes stopped.
  private static void assertNodeHasAllFiles(LocalCluster cluster, String node) throws Exception {
    List<String> others = Stream.of("s1", "s2", "s3").filter(other -> !other.equals(node)).toList();
    others.forEach(cluster::stop);
    try (Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < FILES; i++) {
        byte[] expected = Contents.of(i, lengthOf(i));
        assertArrayEquals(expected, Contents.read(alice.files(), "/demo/f" + i), "/demo/f" + i);
      }
    }
    others.forEach(cluster::restart);
    cluster.awaitStorageNodesUp(3);
  }

  /// Returns a size above the inline threshold.
  private static int lengthOf(int i) {
    return i % 8 == 0 ? 1_500_000 : 70_000 + 37 * (i % 1000);
  }

  private static void awaitHealthy(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .untilAsserted(() -> assertEquals(List.of(), admin.cluster().health().problems()));
  }

  private static long inconsistent(Skerry admin) throws Exception {
    return admin.cluster().health().inconsistent();
  }

  private static boolean isRepaired(Skerry admin) throws Exception {
    HealthReport report = admin.cluster().health();
    assertFalse(report.status() == HealthStatus.FAILED, report.toString());
    return report.inconsistent() == 0
        && report.missingReplicas() == 0
        && report.problems().stream().anyMatch(it -> it.code() == ProblemCode.FOREIGN_CHUNKS);
  }

  private static List<Subject> subjects(Skerry admin) throws Exception {
    return admin.cluster().health().problems().stream().map(HealthProblem::subject).toList();
  }
}
