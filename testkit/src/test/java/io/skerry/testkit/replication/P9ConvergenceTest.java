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
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P9: what is changed on a storage node behind its back is found within seconds, named by health,
/// and put right: what is missing or other is fetched again, what nothing refers to is deleted, and
/// what is of an older incarnation is kept. Bytes that rot are found by reading, and replaced.
@Order(1)
class P9ConvergenceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int FILES = 24;
  private static final int FOREIGN = 5;

  private static final int ROTTING = 8;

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
  void whatIsChangedBehindANodesBackIsFoundAndPutRight() throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      try (Skerry alice = cluster.connect("alice")) {
        write(alice, 0, FILES / 2);
      }
      abandonAWriter(cluster);
      try (Skerry alice = cluster.connect("alice")) {
        write(alice, FILES / 2, FILES);
      }
      awaitWell(admin);
      cluster.stop("s1");
      Tampered tampered;
      try (StoppedNode node = StoppedNode.open(cluster, "s1")) {
        tampered = tamper(node);
      }
      cluster.restart("s1");
      await().atMost(TIMEOUT).pollInterval(POLL).until(() -> inconsistent(admin) == 1);
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      await().atMost(TIMEOUT).pollInterval(POLL).ignoreExceptions().until(() -> repaired(admin));
      assertEquals(List.of("storage node s1"), subjects(admin), "the old chunk is kept and shown");
      assertTrue(cli.run(List.of("explain", "s1")).out().contains("they are kept"));
      awaitDeleted(cluster, tampered);
      everythingIsOn(cluster, "s1");
    }
  }

  @Test
  void whatRotsIsFoundByTheNodeOrByWhoReadsItAndReplaced() throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < ROTTING; i++) {
        Contents.write(alice.files(), "/demo/r" + i, Contents.of(i, rottingBytes(i)));
      }
      awaitPaid(admin);
      cluster.stop("s1");
      int found = rot("s1", Integer.MAX_VALUE);
      assertTrue(found > 2, "large and small chunks: " + found);
      cluster.server("s1").configure("scrub.interval", "6s");
      cluster.restart("s1");
      awaitReplaced("s1", found);

      cluster.stop("s2");
      assertEquals(1, rot("s2", 1));
      cluster.restart("s2");
      cluster.awaitStorageNodesUp(3);
      await().atMost(TIMEOUT).pollInterval(POLL).until(() -> foundByReading("s2"));
      awaitReplaced("s2", 1);
    }
    assertNothingDamaged(List.of("s1", "s2"));
  }

  /// Reads the largest file, whichever nodes it comes from: a client that is new prefers none.
  private static boolean foundByReading(String node) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      byte[] expected = Contents.of(0, rottingBytes(0));
      assertArrayEquals(expected, Contents.read(alice.files(), "/demo/r0"));
    }
    return StatusPages.metric(cluster, node, "skerry_storage_scrub_corrupt_replicas_total") == 1;
  }

  private static void awaitPaid(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .until(() -> admin.cluster().health().missingReplicas() == 0);
  }

  private static void assertNothingDamaged(List<String> nodes) throws Exception {
    for (String node : nodes) {
      cluster.stop(node);
      try (StoppedNode stopped = StoppedNode.open(cluster, node)) {
        assertEquals(List.of(), stopped.damaged(), node);
      }
      cluster.restart(node);
    }
    cluster.awaitStorageNodesUp(3);
  }

  /// P6 and P7: a bad copy is better than none, and a good one that comes back heals all others.
  @Test
  void whatNobodyHasAGoodCopyOfIsKeptUntilSomebodyHasOne() throws Exception {
    byte[] content = Contents.of(1, 6_000_000); // the largest file on each disk
    List<String> nodes = List.of("s1", "s2", "s3");
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), "/demo/rotten", content);
      awaitPaid(admin);
      nodes.forEach(cluster::stop);
      for (String node : nodes) {
        assertEquals(1, rot(node, 1));
      }
      nodes.forEach(cluster::restart);
      cluster.awaitStorageNodesUp(3);
      await()
          .atMost(TIMEOUT)
          .pollInterval(POLL)
          .until(
              () -> {
                assertThrows(IOException.class, () -> Contents.read(alice.files(), "/demo/rotten"));
                return admin.cluster().health().problems().stream()
                    .anyMatch(it -> it.description().contains("of 1 chunks no good copy is known"));
              });
      cluster.stop("s3");
      assertEquals(0, rot("s3", 1), "what has flipped twice is good");
      cluster.restart("s3");
      awaitPaid(admin);
      assertArrayEquals(content, Contents.read(alice.files(), "/demo/rotten"));
    }
    assertNothingDamaged(List.of("s1", "s2"));
  }

  /// The first is the largest of all.
  private static int rottingBytes(int i) {
    return i == 0 ? 4_000_000 : i % 4 == 0 ? 1_000_000 : 80_000 + i;
  }

  /// Flips bytes on a node that does not run.
  ///
  /// @return chunks that are damaged
  private static int rot(String node, int files) throws Exception {
    StoppedNode.flipBytes(cluster, node, files);
    try (StoppedNode stopped = StoppedNode.open(cluster, node)) {
      return stopped.damaged().size();
    }
  }

  /// Until none is left. What nothing refers to any more is not fetched but deleted, a minute
  /// later; and what a leader has missed is told again after a minute.
  private static void awaitReplaced(String node, int replicas) {
    await()
        .atMost(TIMEOUT.multipliedBy(3))
        .pollInterval(POLL)
        .until(
            () ->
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

  /// Leaves ids behind that were given out and never committed.
  private static void abandonAWriter(LocalCluster cluster) throws Exception {
    Skerry alice = cluster.connect("alice");
    alice.files().create("/demo/abandoned", CreateOptions.defaults()).write(new byte[40 << 20]);
    alice.close();
  }

  /// What was done to a node.
  private record Tampered(Set<ChunkKey> foreign, ChunkKey old) {}

  /// In one placement group: takes one chunk away, makes another one of a third, adds some that
  /// nobody knows, and one of an older incarnation.
  private static Tampered tamper(StoppedNode node) {
    List<ChunkRecord> chunks = node.fullest();
    assertTrue(chunks.size() >= 2, "chunks of one placement group: " + chunks);
    ChunkKey first = chunks.get(0).key();
    node.delete(first);
    ChunkKey second = chunks.get(1).key();
    node.delete(second);
    node.write(second, 3);
    Set<Long> used = node.counters(first.chunk().group());
    used.add(first.chunk().low());
    Set<ChunkKey> foreign =
        LongStream.range(Collections.min(used), Collections.max(used))
            .filter(counter -> !used.contains(counter))
            .limit(FOREIGN)
            .mapToObj(counter -> id(first, 0, counter))
            .collect(Collectors.toSet());
    assertFalse(foreign.isEmpty(), "ids that nobody needs: " + used);
    foreign.forEach(key -> node.write(key, 1));
    ChunkKey old = id(first, 1, 3);
    node.write(old, 1);
    return new Tampered(foreign, old);
  }

  private static ChunkKey id(ChunkKey like, int incarnationsBefore, long counter) {
    ChunkId chunk = like.chunk();
    return new ChunkKey(
        like.pg(), ChunkId.of(chunk.incarnation() - incarnationsBefore, chunk.group(), counter));
  }

  private static void awaitDeleted(LocalCluster cluster, Tampered tampered) throws Exception {
    int deleted = tampered.foreign().size();
    await()
        .atMost(TIMEOUT.multipliedBy(2)) // a new leader first hears what clients read
        .pollInterval(POLL)
        .until(() -> StatusPages.metric(cluster, "s1", "skerry_storage_chunks_deleted") >= deleted);
    cluster.stop("s1");
    try (StoppedNode node = StoppedNode.open(cluster, "s1")) {
      for (ChunkKey key : tampered.foreign()) {
        assertEquals(Optional.empty(), node.find(key), "nobody knows it");
      }
      assertTrue(node.find(tampered.old()).isPresent(), "it is not ours to delete");
    }
    cluster.restart("s1");
    cluster.awaitStorageNodesUp(3);
  }

  /// Reads every file with one storage node alone.
  private static void everythingIsOn(LocalCluster cluster, String node) throws Exception {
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

  /// Too large to be kept with the metadata.
  private static int lengthOf(int i) {
    return i % 8 == 0 ? 1_500_000 : 70_000 + 37 * (i % 1000);
  }

  private static void awaitWell(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .untilAsserted(() -> assertEquals(List.of(), admin.cluster().health().problems()));
  }

  private static long inconsistent(Skerry admin) throws Exception {
    return admin.cluster().health().inconsistent();
  }

  private static boolean repaired(Skerry admin) throws Exception {
    HealthReport report = admin.cluster().health();
    assertFalse(report.status().equals("failed"), report.toString());
    return report.inconsistent() == 0
        && report.missingReplicas() == 0
        && report.problems().stream().anyMatch(it -> it.automaticAction().equals("they are kept"));
  }

  private static List<String> subjects(Skerry admin) throws Exception {
    return admin.cluster().health().problems().stream().map(HealthReport.Problem::subject).toList();
  }
}
