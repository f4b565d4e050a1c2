package io.skerry.testkit.durability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.fault.PowerCutDisk;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P1 under a cluster-wide power failure: all servers lose their unsynced writes at once.
/// Acknowledged files must be intact and the metadata consistent.
@Tag("e2e")
@Tag("long")
@Requires(Feature.LOOP_DEVICES)
class P1PowerCutTest {
  private static final int METADATA_MEBIBYTES = 512;
  private static final int STORAGE_MEBIBYTES = 384;
  private static final int ROUNDS = 2;
  private static final int WRITERS = 3;

  /// Number of files acknowledged in each round before the power is cut.
  private static final int FILES_PER_ROUND = 60;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;

  private final Map<String, PowerCutDisk> disks = new ConcurrentHashMap<>();
  private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();

  @AfterEach
  void unmount() {
    disks.values().forEach(PowerCutDisk::close);
  }

  private void mountDisk(ClusterNode server) {
    int mebibytes = server.name().startsWith("m") ? METADATA_MEBIBYTES : STORAGE_MEBIBYTES;
    disks.put(server.name(), PowerCutDisk.mountOver(server.directory().resolve("data"), mebibytes));
  }

  @Test
  void acknowledgedFilesSurvivePowerFailure() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            ClusterSpec.standard().withProcesses(),
            directory.resolve("cluster"),
            this::mountDisk)) {
      assertToleratesHungDisk(cluster, "s2");
      assertToleratesHungDisk(cluster, cluster.awaitLeader(1));
      assertToleratesFailedDisk(cluster, "s1");
      assertToleratesFailedDisk(cluster, cluster.awaitLeader(1));
      for (int round = 0; round < ROUNDS; round++) {
        writeUntilPowerCut(cluster, round);
        disks.values().forEach(PowerCutDisk::powerOn);
        cluster.servers().forEach(server -> cluster.restart(server.name()));
        cluster.awaitLeader(1);
        cluster.awaitStorageNodesUp(ClusterSpec.standard().storage());
        try (Skerry alice = cluster.connect("alice");
            Skerry admin = cluster.connect("admin")) {
          for (Map.Entry<String, Integer> file : acknowledged.entrySet()) {
            byte[] expected = Contents.of(file.getValue(), lengthOf(file.getValue()));
            byte[] actual = Contents.read(alice.files(), file.getKey());
            assertArrayEquals(expected, actual, file.getKey() + ", round " + round);
          }
          List<FsckFinding> findings = new ArrayList<>();
          assertTrue(admin.cluster().fsck(findings::add) > 0);
          assertEquals(List.of(), findings);
        }
      }
    }
  }

  /// Temporarily blocks all writes to one server's disk, as a failing disk might.
  private void assertToleratesHungDisk(LocalCluster cluster, String name) throws Exception {
    PowerCutDisk disk = Optional.ofNullable(disks.get(name)).orElseThrow();
    try (Skerry alice = cluster.connect("alice");
        Skerry admin = cluster.connect("admin")) {
      disk.hang();
      try {
        for (int i = 0; i < 10; i++) {
          Contents.write(alice.files(), "/demo/hung-" + name + i, Contents.of(i, lengthOf(i)));
          acknowledged.put("/demo/hung-" + name + i, i);
        }
      } finally {
        disk.resume();
      }
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> admin.cluster().health().missingReplicas() == 0);
    }
  }

  /// Fails all I/O to one server's disk.
  private void assertToleratesFailedDisk(LocalCluster cluster, String name) throws Exception {
    PowerCutDisk disk = Optional.ofNullable(disks.get(name)).orElseThrow();
    try (Skerry alice = cluster.connect("alice")) {
      disk.cutPower();
      for (int i = 0; i < 10; i++) {
        Contents.write(alice.files(), "/demo/" + name + i, Contents.of(i, lengthOf(i)));
        acknowledged.put("/demo/" + name + i, i);
      }
    }
    try (Skerry admin = cluster.connect("admin")) {
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> isDown(admin, name));
    }
    if (cluster.server(name).isAlive()) {
      cluster.kill(name); // a server with a failed disk stays down until it is restarted
    }
    disk.powerOn();
    cluster.restart(name);
    cluster.awaitStorageNodesUp(ClusterSpec.standard().storage());
  }

  private static boolean isDown(Skerry admin, String name) throws SkerryException {
    return admin.cluster().describe().nodes().stream()
        .anyMatch(node -> node.name().equals(name) && !node.isUp());
  }

  private void writeUntilPowerCut(LocalCluster cluster, int round) throws Exception {
    CountDownLatch progress = new CountDownLatch(FILES_PER_ROUND);
    AtomicBoolean failed = new AtomicBoolean();
    List<Thread> writers = new ArrayList<>();
    try (Skerry alice =
        Skerry.connect(cluster.config("alice", "a").withCallTimeout(Duration.ofSeconds(3)))) {
      for (int i = 0; i < WRITERS; i++) {
        int first = (round * WRITERS + i) * 100_000;
        writers.add(Thread.ofPlatform().start(() -> write(alice, first, progress, failed)));
      }
      assertTrue(progress.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "the writers stalled");
      disks.values().parallelStream().forEach(PowerCutDisk::cutPower);
      failed.set(true);
      cluster.killAll();
      for (Thread writer : writers) {
        writer.join(TIMEOUT);
        assertFalse(writer.isAlive());
      }
    }
  }

  private void write(Skerry alice, int first, CountDownLatch progress, AtomicBoolean failed) {
    for (int i = first; !failed.get(); i++) {
      String path = "/demo/f" + i;
      try (FileWriter writer = alice.files().create(path, CreateOptions.defaults())) {
        writer.write(Contents.of(i, lengthOf(i)));
      } catch (IOException e) {
        continue; // unacknowledged writes are not checked
      }
      acknowledged.put(path, i);
      progress.countDown();
    }
  }

  /// Returns a mix of sizes: streamed uploads, single-message uploads and inline files.
  private static int lengthOf(int i) {
    return i % 10 == 0 ? 2_500_000 : i % 2 == 0 ? 70_000 + 37 * (i % 1_000) : 1 + 37 * (i % 100);
  }
}
