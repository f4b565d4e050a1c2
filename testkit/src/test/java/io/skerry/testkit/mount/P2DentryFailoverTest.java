package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P2 across a failover: the new leader has no record of the dentries that a kernel caches (ADR
/// 0030).
@FaultCluster
@Tag("e2e")
@Requires(Feature.FUSE)
class P2DentryFailoverTest {
  @Test
  void dentryLeasesAreNotRenewedAfterFailover(LocalCluster cluster, @TempDir Path home)
      throws Exception {
    try (Skerry alice = cluster.connect("alice");
        MountProcess mount =
            MountProcess.start(cluster, "alice", "/demo", home.resolve("mount"), home)) {
      Path dir = mount.dir();
      String leader = cluster.awaitLeader(1);
      P2KernelDentriesTest.assertInvalidates(
          dir,
          Files.createFile(Files.createDirectories(dir.resolve("a/b")).resolve("file")),
          () -> {
            cluster.kill(leader);
            alice.files().rename("/demo/a/b", "/demo/a/c", false);
          });
      assertTrue(Files.isRegularFile(dir.resolve("a/c/file")));
    }
  }
}
