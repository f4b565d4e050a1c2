package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6 while storage nodes fail or are added, drained and removed under write load. New replicas are
/// created before old ones are dropped, the cluster returns to health, and existing data is
/// rebalanced to a new node.
@Tag("e2e")
@Tag("long")
@Order(1)
class P6RepairTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(300);
  private static final int FILES = 24;
  private static final int OUT_MILLIS = 8_000;

  /// Downtime after which a node would normally have been replaced.
  private static final Duration LONG_OUTAGE = Duration.ofMillis(OUT_MILLIS + 4_000);

  /// Capacity of each storage node. Rebalancing moves whole placement groups, so a group that
  /// contains both uploads must stay below `THRESHOLD_PERCENT` of it.
  private static final long CAPACITY = 2L << 30;

  private static final int THRESHOLD_PERCENT = 3;

  /// Enough to fill every node to more than twice the rebalance threshold.
  private static final int LARGE_FILES = 60;

  /// Seed of the files that stay open, which are slightly larger than one chunk.
  private static final int UPLOAD = -1;

  /// Delay between writes, which leaves CPU time for the servers.
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(50);

  /// Fetch threads per storage node, for small and large chunks combined.
  private static final int FETCH_THREADS = 10;

  @TempDir Path directory;

  private final Map<String, Integer> written = new ConcurrentHashMap<>();
  private final AtomicBoolean stopWriting = new AtomicBoolean();
  private final AtomicReference<Optional<IOException>> failure =
      new AtomicReference<>(Optional.empty());

  private CliRun cli = new CliRun(Path.of("."));

  @Test
  void replicasMoveOffLostAndDrainedNodesUnderLoad() throws Exception {
    ClusterSpec spec =
        ClusterSpec.standard()
            .withStorage(4)
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", OUT_MILLIS + "ms")
            .withSetting("sessionLease", "6s") // two renewal attempts fit in OUT_MILLIS
            .withSetting("openFileLease", "4s")
            .withSetting("rebalance.threshold", String.valueOf(THRESHOLD_PERCENT))
            .withCapacity(CAPACITY)
            .withSetting("placement.groupsPerNode", "4");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry alice = cluster.connect("alice");
        Skerry admin = cluster.connect("admin")) {
      cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice"));
      Thread writer = Thread.ofPlatform().start(() -> write(alice));
      await().atMost(TIMEOUT).pollInterval(POLL).until(() -> written.size() >= FILES);

      assertNodeInMaintenanceIsNotReplaced(cluster, admin);
      assertLostNodeIsReplaced(cluster, admin);
      assertDrainedNodeIsReplaced(cluster, alice, admin);

      stopWriting.set(true);
      writer.join(TIMEOUT);
      assertEquals(Optional.empty(), failure.get(), "no write may fail");
      assertRebalancesToNewNode(cluster, alice, admin);
      for (Map.Entry<String, Integer> file : written.entrySet()) {
        byte[] expected = content(file.getValue());
        assertArrayEquals(expected, Contents.read(alice.files(), file.getKey()), file.getKey());
      }
      assertRepairReportsProgress(cluster);
    }
  }

  private void assertNodeInMaintenanceIsNotReplaced(LocalCluster cluster, Skerry admin)
      throws SkerryException {
    assertRefused(List.of("node", "maintenance", "s1", "30d"), "drain the node");
    assertSucceeds(List.of("node", "maintenance", "s1", "1h"), "s1 is in maintenance for 1h");
    assertRefused(List.of("node", "maintenance", "s2", "1h"), "service one node at a time");
    List<PlacementState> memberships = membershipsOf(admin, "s1");
    cluster.kill("s1");
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .ignoreExceptions()
        .until(() -> node(admin, "s1").orElseThrow().lastSeenAgo().compareTo(LONG_OUTAGE) > 0);
    assertSucceeds(List.of("explain", "s1"), "in maintenance for another 35");
    assertSucceeds(List.of("node", "list"), "down, maintenance");
    assertEquals(memberships, membershipsOf(admin, "s1"), "s1 must not be replaced");
    assertSucceeds(List.of("node", "resume", "s1"), "is back in service");
  }

  private void assertLostNodeIsReplaced(LocalCluster cluster, Skerry admin) throws Exception {
    await().atMost(TIMEOUT).pollInterval(POLL).ignoreExceptions().until(() -> isBackfilling(admin));
    String leader = cluster.awaitLeader(0);
    cluster.kill(leader);
    cluster.restart(leader);
    awaitHealthy(admin);
    assertEquals(List.of(), membershipsOf(admin, "s1"), "s1 must no longer be needed");
    assertSucceeds(List.of("node", "remove", "s1"), "removed s1");
    assertTrue(node(admin, "s1").isEmpty());
  }

  private void assertDrainedNodeIsReplaced(LocalCluster cluster, Skerry alice, Skerry admin)
      throws Exception {
    assertRefused(List.of("node", "drain", "s2"), "3 replicas need 3 other storage nodes");
    admin
        .cluster()
        .createNamespace(TestNamespaces.plain("all").withOwner("alice").withReplicas(3, 3));
    FileWriter needsAll = upload(alice, "/all/slow");
    FileWriter needsTwo = upload(alice, "/demo/slow");
    cluster.addStorageNode();
    cluster.awaitStorageNodesUp(4);
    assertRefused(List.of("node", "drain", "nobody"), "unknown storage node \"nobody\"");
    assertRefused(List.of("node", "drain", "m1"), "unknown storage node \"m1\"");
    assertRefused(List.of("--as", "alice", "node", "drain", "s2"), "not an administrator");
    assertRefused(List.of("node", "remove", "s2"), "drain it and wait");
    assertRefused(List.of("node", "remove", "s2", "--lost"), "drain it and wait");

    assertSucceeds(List.of("node", "drain", "s3"), "draining s3");
    assertSucceeds(List.of("node", "resume", "s3"), "is back in service");
    assertSucceeds(List.of("node", "drain", "s2"), "draining s2");
    assertSucceeds(List.of("node", "list"), "up, draining");
    assertSucceeds(List.of("explain", "s2"), "draining");
    assertDrainWaitsForUpload(admin, needsAll);
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> cli.run(List.of("node", "remove", "s2")).exitCode() == 0);
    cluster.kill("s2");
    needsTwo.close(); // this upload did not block the drain
    awaitHealthy(admin);
    assertTrue(node(admin, "s2").isEmpty());
    assertRefused(List.of("node", "resume", "s2"), "unknown storage node \"s2\"");
  }

  /// Starts an upload whose first chunk is stored on all three nodes.
  private FileWriter upload(Skerry alice, String path) throws SkerryException {
    CreateOptions options = CreateOptions.defaults().creatingOnCommit().waitingForAllReplicas();
    FileWriter writer = alice.files().create(path, options);
    writer.write(content(UPLOAD));
    written.put(path, UPLOAD);
    return writer;
  }

  private void assertDrainWaitsForUpload(Skerry admin, FileWriter upload) throws SkerryException {
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .during(LONG_OUTAGE)
        .until(() -> !isBackfilling(admin));
    String explained = cli.run(List.of("explain", "s2")).out();
    upload.close();
    assertTrue(explained.contains("for open files of user/alice to be committed"), explained);
  }

  private void assertRebalancesToNewNode(LocalCluster cluster, Skerry alice, Skerry admin)
      throws Exception {
    for (int i = 0; i < LARGE_FILES; i++) {
      int content = 8 * i; // multiples of 8 produce large files
      Contents.write(alice.files(), "/demo/large" + i, content(content));
      written.put("/demo/large" + i, content);
    }
    String added = cluster.addStorageNode().name();
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> cli.run(List.of("health")).out().contains("[rebalancing]"));
    assertSucceeds(List.of("explain", added), "are moving to this node");
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .untilAsserted(
            () -> assertEquals("", describeImbalance(admin), "utilization must even out"));
    awaitHealthy(admin);
  }

  /// Once s3 is lost, every placement group needs the newest node. At one byte per second, each of
  /// its threads fetches one chunk and repair then stalls.
  private void assertRepairReportsProgress(LocalCluster cluster) throws IOException {
    String slow = "s6";
    cluster.kill("s3");
    cluster.kill(slow);
    cluster.server(slow).configure("repair.maxRate", "1");
    cluster.restart(slow);
    await().atMost(TIMEOUT).pollInterval(POLL).until(() -> fetched(cluster, slow) > 0);
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> cli.run(List.of("health")).out().contains(" replicas remaining"));
    double fetched = fetched(cluster, slow);
    assertTrue(fetched <= FETCH_THREADS, fetched + " chunks were fetched");
  }

  private static double fetched(LocalCluster cluster, String node) {
    return StatusPages.metric(cluster, node, "skerry_storage_chunks_fetched");
  }

  /// Describes uneven utilization or moves in progress. Returns an empty string when balanced.
  private static String describeImbalance(Skerry admin) throws SkerryException {
    ClusterDescription description = admin.cluster().describe();
    List<Double> used =
        description.nodes().stream()
            .filter(node -> node.role() == Role.STORAGE)
            .map(node -> 100.0 - 100.0 * node.freeBytes() / node.capacityBytes())
            .sorted()
            .toList();
    boolean moving =
        description.placementGroups().stream()
            .anyMatch(group -> group.states().contains(PlacementState.MOVING));
    boolean even = used.getLast() - used.getFirst() < THRESHOLD_PERCENT + 1;
    return even && !moving ? "" : used + (moving ? ", moving" : "");
  }

  private void write(Skerry alice) {
    for (int i = 0; !stopWriting.get(); i++) {
      String path = "/demo/f" + i;
      try {
        Contents.write(alice.files(), path, content(i));
      } catch (IOException e) {
        failure.set(Optional.of(e));
        return;
      }
      written.put(path, i);
      LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
    }
  }

  /// Every second file is compressible.
  private static byte[] content(int i) {
    return i % 2 == 0 ? Contents.of(i, lengthOf(i)) : Contents.compressible(i, lengthOf(i));
  }

  /// Returns a size above the inline threshold.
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

  private static boolean isBackfilling(Skerry admin) throws SkerryException {
    return admin.cluster().describe().placementGroups().stream()
        .anyMatch(group -> group.states().contains(PlacementState.BACKFILLING));
  }

  /// Returns the node's member states in the placement groups that still need it.
  private static List<PlacementState> membershipsOf(Skerry admin, String name)
      throws SkerryException {
    int id = node(admin, name).orElseThrow().id();
    return admin.cluster().describe().placementGroups().stream()
        .flatMap(group -> group.state(id).stream())
        .filter(state -> state != PlacementState.SURPLUS)
        .toList();
  }

  private static Optional<ClusterDescription.Node> node(Skerry admin, String name)
      throws SkerryException {
    return admin.cluster().describe().nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst();
  }

  private void assertSucceeds(List<String> command, String expected) {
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
