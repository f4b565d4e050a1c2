package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.ProblemCode;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `health` reports servers with full disks, and the rest of the cluster keeps working.
///
/// A full storage node receives no writes, still serves reads and recovers automatically. A full
/// metadata server gives up leadership, and exits with a one-line error before it could return
/// wrong results.
@Order(1)
@Tag("e2e")
@Requires(Feature.ROOT)
class FullDiskTest {
  private static final int STORAGE_MEBIBYTES = 192;
  private static final int METADATA_MEBIBYTES = 512;

  /// Below a metadata server's reserve (10% of the disk), but far enough above its shutdown
  /// threshold to allow for log growth between two checks.
  private static final long LOW_BYTES = 48L << 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final byte[] BEFORE = Contents.of(1, 3_000_000);
  private static final byte[] DURING = Contents.of(2, 3_000_000);

  @TempDir Path directory;
  private final List<SmallDisk> disks = new ArrayList<>();

  @AfterEach
  void unmount() {
    disks.forEach(SmallDisk::close);
  }

  @Test
  @Tag("long")
  void fullStorageNodesServeReadsAndRecover() throws Exception {
    ClusterSpec spec = new ClusterSpec(1, 3, 1, "256m").withProcesses();
    try (LocalCluster cluster =
            LocalCluster.start(
                spec,
                directory.resolve("cluster"),
                server -> mountSmallDisk(server, "s", STORAGE_MEBIBYTES));
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      Contents.writeToAll(alice.files(), "/demo/before", BEFORE);

      disks.get(1).fillUpTo(0);
      HealthReport report = awaitProblem(admin, ProblemCode.STORAGE_NODE_FULL, "s2");
      assertEquals(HealthStatus.DEGRADED, report.status());
      Contents.write(alice.files(), "/demo/while", DURING);
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().missingReplicas() > 0);
      assertTrue(cluster.server("s2").isAlive());
      assertFullNodeServesReads(cluster, alice);

      disks.get(0).fillUpTo(0);
      disks.get(2).fillUpTo(0);
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().status() == HealthStatus.FAILED);
      assertPutFailsWithOneLine(cluster);
      alice.files().delete("/demo/before");

      disks.forEach(SmallDisk::free);
      await().atMost(TIMEOUT).until(() -> admin.cluster().health().problems().isEmpty());
      Contents.write(alice.files(), "/demo/after", BEFORE);
      assertArrayEquals(DURING, Contents.read(alice.files(), "/demo/while"));
      assertArrayEquals(BEFORE, Contents.read(alice.files(), "/demo/after"));
    }
  }

  @Test
  @Tag("long")
  void fullMetadataServersStepDownAndAllowDeletes() throws Exception {
    List<String> all = List.of("m1", "m2", "m3");
    try (LocalCluster cluster =
            LocalCluster.start(
                new ClusterSpec(3, 0, 1, "256m").withProcesses(),
                directory.resolve("cluster"),
                server -> mountSmallDisk(server, "m", METADATA_MEBIBYTES));
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      alice.files().createDirectory("/demo/before", 0755);
      String full = cluster.awaitLeader(1);
      disk(full).fillUpTo(LOW_BYTES);
      awaitProblem(admin, ProblemCode.METADATA_DISK_FULL, full);
      await()
          .atMost(TIMEOUT)
          .until(
              () -> !cluster.awaitLeader(1).equals(full) && !cluster.awaitLeader(0).equals(full));
      alice.files().createDirectory("/demo/led-by-another", 0755);

      String exiting = pickFollower(cluster, all, full);
      disk(exiting).fillUpTo(0);
      await().atMost(TIMEOUT).until(() -> !cluster.server(exiting).isAlive());
      String logTail = cluster.server(exiting).logTail();
      assertTrue(logTail.contains("skerry metadata: the disk of"), logTail);
      alice.files().createDirectory("/demo/without-one", 0755);
      disk(exiting).fillUpTo(0); // the server freed some space on exit
      assertStartRefused(cluster.server(exiting));

      disk(exiting).free();
      cluster.restart(exiting);
      await().atMost(TIMEOUT).until(() -> isUp(admin, exiting));
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            all.forEach(name -> disk(name).fillUpTo(LOW_BYTES)); // logs shrink and grow
            return fullDisks(admin) == all.size();
          });
      assertOnlyDeletesAccepted(cluster);
      assertRevocationAccepted(admin);

      disks.forEach(SmallDisk::free);
      await().atMost(TIMEOUT).until(() -> fullDisks(admin) == 0);
      await()
          .atMost(TIMEOUT)
          .ignoreException(SkerryException.class)
          .until(() -> alice.files().createDirectory("/demo/after", 0755).isDirectory());
      assertEquals(List.of("after", "led-by-another", "without-one"), namesInDemo(cluster));
    }
  }

  private void assertOnlyDeletesAccepted(LocalCluster cluster) throws Exception {
    CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("alice"));
    CliRun.Result refused = cli.run(List.of("mkdir", "/demo/refused"));
    assertEquals(1, refused.exitCode());
    assertEquals(1, refused.errorLines().size(), refused.err());
    assertTrue(refused.err().contains("disk is full"), refused.err());
    assertTrue(cli.run(List.of("ls", "/demo")).out().contains("before"));
    CliRun.Result removed = cli.run(List.of("rm", "-r", "/demo/before"));
    assertEquals(0, removed.exitCode(), removed.err());
  }

  private static void assertRevocationAccepted(Skerry admin) throws Exception {
    assertEquals(
        List.of(), admin.cluster().setImpersonation("bob", List.of()).impersonationRanges());
    assertTrue(admin.cluster().revokeUser("bob").revokedAt().isPresent());
  }

  private static boolean isUp(Skerry admin, String name) throws Exception {
    return admin.cluster().describe().nodes().stream()
        .anyMatch(node -> node.name().equals(name) && node.isUp());
  }

  private SmallDisk disk(String name) {
    return disks.stream()
        .filter(disk -> disk.directory().resolveSibling("").endsWith(name))
        .findFirst()
        .orElseThrow();
  }

  private List<String> namesInDemo(LocalCluster cluster) throws Exception {
    return CliRun.of(cluster, directory.resolve("home"), List.of("alice"))
        .run(List.of("ls", "/demo"))
        .out()
        .lines()
        .toList();
  }

  private static void assertStartRefused(ClusterNode server) throws Exception {
    ClusterNode.ExitResult refused = server.startExpectingFailure();
    assertEquals(1, refused.exitCode());
    assertEquals(1, refused.stderr().size(), refused.toString());
    assertTrue(refused.stderr().getFirst().contains("free up space"), refused.toString());
  }

  private static String pickFollower(LocalCluster cluster, List<String> all, String excluded) {
    String leader = cluster.awaitLeader(0);
    return all.stream()
        .filter(name -> !name.equals(excluded) && !name.equals(leader))
        .findFirst()
        .orElseThrow();
  }

  /// Mounts a small data disk if the server's name starts with `prefix`. Call before the server
  /// starts.
  private void mountSmallDisk(ClusterNode server, String prefix, int mebibytes) {
    if (server.name().startsWith(prefix)) {
      disks.add(SmallDisk.mountPreservingFiles(server.directory().resolve("data"), mebibytes));
    }
  }

  private static void assertFullNodeServesReads(LocalCluster cluster, Skerry alice)
      throws Exception {
    cluster.pause("s1");
    cluster.pause("s3");
    assertArrayEquals(BEFORE, Contents.read(alice.files(), "/demo/before"));
    cluster.resume("s1");
    cluster.resume("s3");
    cluster.awaitStorageNodesUp(3);
    assertArrayEquals(DURING, Contents.read(alice.files(), "/demo/while"));
  }

  private void assertPutFailsWithOneLine(LocalCluster cluster) throws Exception {
    CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("alice"));
    Path local = Files.write(cli.home().resolve("local"), DURING);
    CliRun.Result put = cli.run(List.of("put", local.toString(), "/demo/refused"));
    assertEquals(1, put.exitCode());
    assertEquals(1, put.errorLines().size(), put.err());
    assertTrue(put.err().contains("space"), put.err());
    assertFalse(cli.run(List.of("ls", "/demo")).out().contains("refused"));
  }

  private static HealthReport awaitProblem(Skerry admin, ProblemCode code, String server) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> Optional.of(admin.cluster().health()),
            found -> hasProblem(found.get(), code, server))
        .orElseThrow();
  }

  private static long fullDisks(Skerry admin) throws Exception {
    return admin.cluster().health().problems().stream()
        .filter(problem -> problem.code() == ProblemCode.METADATA_DISK_FULL)
        .count();
  }

  private static boolean hasProblem(HealthReport report, ProblemCode code, String server) {
    return report.problems().stream()
        .anyMatch(problem ->
            problem.code() == code
                && problem.subject().id().equals(server)
                && !problem.operatorAction().isEmpty());
  }

  @Test
  void historyMakesWayForWritesOnSmallDisk() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m").withSetting("openFileLease", "2s").withCapacity(64L << 20);
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.withoutSnapshots("small"));
      Contents.write(admin.files(), "/small/deleted", Contents.of(0, 12 << 20));
      admin.files().delete("/small/deleted");
      for (int i = 1; i <= 7; i++) {
        try (FileWriter writer =
            admin.files().create("/small/f", CreateOptions.defaults().overwriting())) {
          writer.write(Contents.of(i, 12 << 20));
        }
      }
      assertArrayEquals(Contents.of(7, 12 << 20), Contents.read(admin.files(), "/small/f"));
      await()
          .atMost(TIMEOUT)
          .until(() -> !admin.files().trash().list("/small").iterator().hasNext());
      assertTrue(admin.files().versions().list("/small/f").size() > 1, "recent versions remain");
    }
  }
}
