package io.skerry.testkit.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NodeTelemetry;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The disks of a running node follow its configuration file, and what no longer fits on them moves
/// to other nodes. The check `storage-nodes` covers more cases, under load.
@Tag("e2e")
@Tag("long")
@Order(2)
class OnlineDiskChangesTest {
  private static final int FILES = 60;
  private static final int FILE_BYTES = 500_000;
  private static final Subject S1 = Subject.storageNode("s1");

  @TempDir Path directory;

  @Test
  void dataSpreadsOntoNewDiskAndLeavesNodeWhenDrainedDiskDoesNotFit() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 4, 1, "256m")
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "8s")
            .withSetting("openFileLease", "2s")
            .withSetting("rebalance.maxConcurrentMoves", "0");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = cluster.connect("admin")) {
      for (int i = 0; i < FILES; i++) {
        Contents.write(admin.files(), "/demo/f" + i, Contents.of(i, FILE_BYTES));
      }
      ClusterNode node = cluster.server("s1");
      node.configure("dataDir", "[data, data]");
      until(
          () -> HealthQueries.hasProblem(admin.cluster(), ProblemCode.STORAGE_CONFIGURATION_ERROR));

      Files.createDirectory(node.directory().resolve("new"));
      node.configure("dataDir", "[data, new]");
      until(() -> disks(admin).size() == 2 && disks(admin).getLast().storedBytes() > 4 << 20);
      node.configure("capacity", "14MiB");
      cluster.stop("s1");
      cluster.restart("s1");

      node.configure("dataDir", "new");
      until(() -> disks(admin).getFirst().draining());
      assertTrue(HealthQueries.hasProblem(admin.cluster(), ProblemCode.DISK_DRAINING, S1));
      assertEquals(
          NoticeCode.DISK_PROGRESS,
          admin.diagnostics().diagnose(S1).orElseThrow().activities().getFirst().code());
      until(() -> disks(admin).size() == 1);
      until(() -> admin.cluster().health().missingReplicas() == 0);
      for (int i = 0; i < FILES; i++) {
        assertArrayEquals(Contents.of(i, FILE_BYTES), Contents.read(admin.files(), "/demo/f" + i));
      }
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(3)).until(condition);
  }

  private static List<NodeTelemetry.Disk> disks(Skerry admin) throws IOException {
    return admin.cluster().describe().nodes().stream()
        .filter(node -> node.name().equals("s1"))
        .flatMap(node -> node.telemetry().stream())
        .flatMap(telemetry -> telemetry.disks().stream())
        .toList();
  }
}
