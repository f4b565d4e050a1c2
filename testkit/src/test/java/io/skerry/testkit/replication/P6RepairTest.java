package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6, and operators who lose, add, drain and remove storage nodes while files are written: copies
/// are made elsewhere before anything is given up, and the cluster is well without the nodes. A
/// node that joins when everything is written gets its part of the old data.
@Order(1)
class P6RepairTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(300);
  private static final int FILES = 24;
  private static final int OUT_MILLIS = 8_000;

  /// Of the silence of a node that would have been replaced by then.
  private static final Duration LONG_OUT = Duration.ofMillis(OUT_MILLIS + 4_000);

  /// Of each storage node, and by how many percent of it they may differ. Nodes are evened out to
  /// the size of a placement group, which must stay below that with both uploads in it.
  private static final long CAPACITY = 2L << 30;

  private static final int BAND = 3;

  /// Enough to fill every node by more than twice that.
  private static final int LARGE_FILES = 60;

  /// The content of files that stay open: a whole chunk, and a part of the next.
  private static final int UPLOAD = -1;

  /// Between two files, so that the servers have the machine for themselves.
  private static final Duration PACE = Duration.ofMillis(50);

  /// Of a storage node, for small and large chunks together.
  private static final int FETCH_THREADS = 10;

  @TempDir Path directory;

  private final Map<String, Integer> written = new ConcurrentHashMap<>();
  private final AtomicBoolean enough = new AtomicBoolean();
  private final AtomicReference<Optional<IOException>> failure =
      new AtomicReference<>(Optional.empty());

  private CliRun cli = new CliRun(Path.of("."));

  @Test
  void copiesMoveOffNodesThatAreLostOrDrainedWhileFilesAreWritten() throws Exception {
    ClusterSpec spec =
        ClusterSpec.standard()
            .withStorage(4)
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", OUT_MILLIS + "ms")
            .withSetting("sessionLease", "6s") // two tries to renew fit into OUT_MILLIS
            .withSetting("openFileLease", "4s")
            .withSetting("rebalance.threshold", String.valueOf(BAND))
            .withCapacity(CAPACITY)
            .withSetting("placement.groupsPerNode", "4");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry alice = cluster.connect("alice");
        Skerry admin = cluster.connect("admin")) {
      cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice"));
      Thread writer = Thread.ofPlatform().start(() -> write(alice));
      await().atMost(TIMEOUT).pollInterval(POLL).until(() -> written.size() >= FILES);

      aNodeInMaintenanceIsWaitedFor(cluster, admin);
      aLostNodeIsReplaced(cluster, admin);
      aDrainedNodeIsReplaced(cluster, alice, admin);

      enough.set(true);
      writer.join(TIMEOUT);
      assertEquals(Optional.empty(), failure.get(), "writers notice nothing");
      oldDataMovesToANewNode(cluster, alice, admin);
      for (Map.Entry<String, Integer> file : written.entrySet()) {
        byte[] expected = content(file.getValue());
        assertArrayEquals(expected, Contents.read(alice.files(), file.getKey()), file.getKey());
      }
      slowRepairShowsItsProgress(cluster);
    }
  }

  private void aNodeInMaintenanceIsWaitedFor(LocalCluster cluster, Skerry admin)
      throws SkerryException {
    assertRefused(List.of("node", "maintenance", "s1", "30d"), "drain it");
    assertDone(List.of("node", "maintenance", "s1", "1h"), "s1 may be away for 1h");
    assertRefused(List.of("node", "maintenance", "s2", "1h"), "take one node after the other");
    List<String> memberships = membershipsOf(admin, "s1");
    cluster.kill("s1");
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .until(() -> node(admin, "s1").orElseThrow().lastSeenAgo().compareTo(LONG_OUT) > 0);
    assertDone(List.of("explain", "s1"), "in maintenance for 35");
    assertDone(List.of("node", "list"), "down, maintenance");
    assertEquals(memberships, membershipsOf(admin, "s1"), "nobody takes its place");
    assertDone(List.of("node", "resume", "s1"), "takes chunks again");
  }

  private void aLostNodeIsReplaced(LocalCluster cluster, Skerry admin) throws Exception {
    await().atMost(TIMEOUT).pollInterval(POLL).ignoreExceptions().until(() -> filling(admin));
    String leader = cluster.awaitLeader(0);
    cluster.kill(leader);
    cluster.restart(leader);
    awaitHealthy(admin);
    assertEquals(List.of(), membershipsOf(admin, "s1"), "nobody counts on it");
    assertDone(List.of("node", "remove", "s1"), "removed s1");
    assertTrue(node(admin, "s1").isEmpty());
  }

  private void aDrainedNodeIsReplaced(LocalCluster cluster, Skerry alice, Skerry admin)
      throws Exception {
    assertRefused(List.of("node", "drain", "s2"), "3 copies need 3 other storage nodes");
    admin.cluster().createNamespace(NamespaceSpec.of("all").withOwner("alice").withReplicas(3, 3));
    FileWriter needsAll = upload(alice, "/all/slow");
    FileWriter needsTwo = upload(alice, "/demo/slow");
    cluster.addStorageNode();
    cluster.awaitStorageNodesUp(4);
    assertRefused(List.of("node", "drain", "nobody"), "no storage node \"nobody\"");
    assertRefused(List.of("node", "drain", "m1"), "no storage node \"m1\"");
    assertRefused(List.of("--as", "alice", "node", "drain", "s2"), "no administrator");
    assertRefused(List.of("node", "remove", "s2"), "drain it first");
    assertRefused(List.of("node", "remove", "s2", "--lost"), "drain it first");

    assertDone(List.of("node", "drain", "s3"), "draining s3");
    assertDone(List.of("node", "resume", "s3"), "takes chunks again");
    assertDone(List.of("node", "drain", "s2"), "draining s2");
    assertDone(List.of("node", "list"), "up, draining");
    assertDone(List.of("explain", "s2"), "draining");
    anUploadThatNeedsTheNodeIsWaitedFor(admin, needsAll);
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> cli.run(List.of("node", "remove", "s2")).exitCode() == 0);
    cluster.kill("s2");
    needsTwo.close(); // it has kept nobody waiting
    awaitHealthy(admin);
    assertTrue(node(admin, "s2").isEmpty());
    assertRefused(List.of("node", "resume", "s2"), "no storage node \"s2\"");
  }

  /// Begins a file whose first chunk is on each of the three nodes.
  private FileWriter upload(Skerry alice, String path) throws SkerryException {
    CreateOptions options = CreateOptions.defaults().creatingOnCommit().waitingForAllReplicas();
    FileWriter writer = alice.files().create(path, options);
    writer.write(content(UPLOAD));
    written.put(path, UPLOAD);
    return writer;
  }

  private void anUploadThatNeedsTheNodeIsWaitedFor(Skerry admin, FileWriter upload)
      throws SkerryException {
    await().atMost(TIMEOUT).pollInterval(POLL).during(LONG_OUT).until(() -> !filling(admin));
    String explained = cli.run(List.of("explain", "s2")).out();
    upload.close();
    assertTrue(explained.contains("until open files of user/alice are committed"), explained);
  }

  private void oldDataMovesToANewNode(LocalCluster cluster, Skerry alice, Skerry admin)
      throws Exception {
    for (int i = 0; i < LARGE_FILES; i++) {
      int content = 8 * i; // which are the large ones
      Contents.write(alice.files(), "/demo/large" + i, content(content));
      written.put("/demo/large" + i, content);
    }
    String added = cluster.addStorageNode().name();
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> cli.run(List.of("health")).out().contains("data moves to emptier storage"));
    assertDone(List.of("explain", added), "emptier than others");
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .untilAsserted(() -> assertEquals("", uneven(admin), "nodes are about equally full"));
    awaitHealthy(admin);
  }

  /// The newest node is needed in every group once s3 is lost. At a byte a second each of its
  /// threads fetches one chunk, and repair goes no further.
  private void slowRepairShowsItsProgress(LocalCluster cluster) throws IOException {
    String slow = "s6";
    cluster.kill("s3");
    cluster.kill(slow);
    cluster.server(slow).configure("repair.maxRate", "1");
    cluster.restart(slow);
    await().atMost(TIMEOUT).pollInterval(POLL).until(() -> fetched(cluster, slow) > 0);
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> cli.run(List.of("health")).out().contains(" copies to go in all"));
    double fetched = fetched(cluster, slow);
    assertTrue(fetched <= FETCH_THREADS, fetched + " chunks were fetched");
  }

  private static double fetched(LocalCluster cluster, String node) {
    return StatusPages.metric(cluster, node, "skerry_storage_chunks_fetched");
  }

  /// What still moves, or how full the nodes are if they differ; empty when all is even.
  private static String uneven(Skerry admin) throws SkerryException {
    ClusterDescription now = admin.cluster().describe();
    List<Double> used =
        now.nodes().stream()
            .filter(node -> node.role().equals("storage"))
            .map(node -> 100.0 - 100.0 * node.freeBytes() / node.capacityBytes())
            .sorted()
            .toList();
    boolean moving =
        now.placementGroups().stream().anyMatch(group -> group.states().contains("moving"));
    boolean even = used.getLast() - used.getFirst() < BAND + 1;
    return even && !moving ? "" : used + (moving ? ", moving" : "");
  }

  private void write(Skerry alice) {
    for (int i = 0; !enough.get(); i++) {
      String path = "/demo/f" + i;
      try {
        Contents.write(alice.files(), path, content(i));
      } catch (IOException e) {
        failure.set(Optional.of(e));
        return;
      }
      written.put(path, i);
      LockSupport.parkNanos(PACE.toNanos());
    }
  }

  /// Every second one is stored compressed.
  private static byte[] content(int i) {
    return i % 2 == 0 ? Contents.of(i, lengthOf(i)) : Contents.shrinking(i, lengthOf(i));
  }

  /// Too large to be kept with the metadata.
  private static int lengthOf(int i) {
    if (i == UPLOAD) {
      return (16 << 20) + 1_000;
    }
    return i % 8 == 0 ? 1_500_000 : 70_000 + 37 * (i % 1000);
  }

  private static void awaitHealthy(Skerry admin) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .untilAsserted(() -> assertEquals(List.of(), admin.cluster().health().problems()));
  }

  private static boolean filling(Skerry admin) throws SkerryException {
    return admin.cluster().describe().placementGroups().stream()
        .anyMatch(group -> group.states().contains("backfilling"));
  }

  /// What a node is in the placement groups that still need it.
  private static List<String> membershipsOf(Skerry admin, String name) throws SkerryException {
    int id = node(admin, name).orElseThrow().id();
    return admin.cluster().describe().placementGroups().stream()
        .flatMap(group -> group.state(id).stream())
        .filter(state -> !state.equals("surplus"))
        .toList();
  }

  private static Optional<ClusterDescription.Node> node(Skerry admin, String name)
      throws SkerryException {
    return admin.cluster().describe().nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst();
  }

  private void assertDone(List<String> command, String expected) {
    CliRun.Result result = cli.run(command);
    assertEquals(0, result.exitCode(), result.err());
    assertTrue(result.out().contains(expected), result.out());
  }

  private void assertRefused(List<String> command, String expected) {
    CliRun.Result result = cli.run(command);
    assertEquals(1, result.exitCode(), result.out());
    assertEquals(1, result.errorLines().size(), result.err());
    assertTrue(result.err().contains(expected), result.err());
  }
}
