package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.fault.PowerCutDisk;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P7: on a storage node with three disks, one disk fails and another hangs. The node stays up,
/// reports both and fetches the lost replicas again.
@Tag("e2e")
@Requires(Feature.LOOP_DEVICES)
class P7DiskFailureTest {
  private static final int DISK_MEBIBYTES = 512;
  private static final int FILES = 40;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path directory;
  private final List<PowerCutDisk> disks = new ArrayList<>();

  @AfterEach
  void unmount() {
    disks.forEach(PowerCutDisk::close);
  }

  private void withThreeDisks(ClusterNode server) {
    if (!server.name().equals("s1")) {
      return;
    }
    for (String name : List.of("one", "two", "three")) {
      disks.add(PowerCutDisk.mountOver(server.directory().resolve(name), DISK_MEBIBYTES));
    }
    server.configure("dataDir", "[one, two, three]");
    server.configure("diskTimeout", "12s");
  }

  @Test
  void nodeSurvivesDiskFailuresAndReusesRecoveredDisks() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 1, "256m").withProcesses("s1").withSetting("openFileLease", "2s");
    try (LocalCluster cluster = LocalCluster.start(spec, directory, this::withThreeDisks);
        Skerry admin = cluster.connect("admin")) {
      write(admin, 0, FILES);
      awaitStoredExactlyOnce(cluster, FILES);

      try {
        failTwoDisks(cluster, admin);
        cluster.stop("s2");
        cluster.stop("s3");
        readAll(admin);
      } finally {
        disks.get(0).resume(); // a process cannot exit while it is blocked on disk I/O
      }

      cluster.kill("s1");
      disks.get(1).powerOn();
      cluster.restart("s1");
      awaitStoredExactlyOnce(cluster, 3 * FILES);
      cluster.awaitStorageNodesUp(1);
      await().atMost(TIMEOUT).until(() -> failedDisks(admin).isEmpty());
      readAll(admin);
    }
  }

  private void failTwoDisks(LocalCluster cluster, Skerry admin) throws IOException {
    disks.get(1).cutPower();
    write(admin, FILES, 2 * FILES);
    await().atMost(TIMEOUT).until(() -> failedDisks(admin).contains("/two: "));
    assertEquals(1, StatusPages.metric(cluster, "s1", "skerry_storage_disks_failed"));
    awaitStoredExactlyOnce(cluster, 2 * FILES);

    disks.get(0).hang();
    write(admin, 2 * FILES, 3 * FILES);
    await().atMost(TIMEOUT).until(() -> failedDisks(admin).contains("/one: unresponsive for"));
    awaitStoredExactlyOnce(cluster, 3 * FILES);
  }

  private static String failedDisks(Skerry admin) throws SkerryException {
    return HealthQueries.problems(admin.cluster(), ProblemCode.DISK_FAILED).stream()
        .map(HealthProblem::description)
        .findFirst()
        .orElse("");
  }

  private static void awaitStoredExactlyOnce(LocalCluster cluster, int files) {
    long bytes = IntStream.range(0, files).mapToLong(i -> content(i).length).sum();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertEquals(
                bytes, (long) StatusPages.metric(cluster, "s1", "skerry_storage_logical_bytes")));
  }

  private static void write(Skerry client, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      Contents.write(client.files(), "/demo/f" + i, content(i));
    }
  }

  private static void readAll(Skerry client) throws IOException {
    for (int i = 0; i < 3 * FILES; i++) {
      assertArrayEquals(content(i), Contents.read(client.files(), "/demo/f" + i));
    }
  }

  /// Returns a mix of chunks written through the write-ahead log and as separate files.
  private static byte[] content(int i) {
    return Contents.of(i, i % 4 == 0 ? 600_000 : 70_000);
  }
}
