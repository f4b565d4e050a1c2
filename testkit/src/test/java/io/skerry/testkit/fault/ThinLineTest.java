package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node is waited for while its line is at work, though one frame takes longer than a node may be
/// silent. Many calls on a better line come to the same: `deploy/checks/low-bandwidth`.
class ThinLineTest {
  @Test
  void aFrameMayTakeLongerThanASilence(@TempDir Path directory) throws Exception {
    // Too short to widen the proxy's window, which the content then keeps shut for a silence.
    byte[] first = new byte[20_000];
    byte[] content = new byte[250_000];
    new Random(1).nextBytes(content);
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 0, 1, "192m"), directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin");
        FaultProxy line = before(cluster, cluster.addStorageNode().name())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  admin.cluster().describe().nodes().stream()
                      .anyMatch(node -> node.address().equals(line.address())));
      admin
          .cluster()
          .createNamespace(NamespaceSpec.of("thin").withOwner("alice").withReplicas(1, 1));
      try (Skerry alice = cluster.connect("alice")) {
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .untilAsserted(() -> Contents.overwrite(alice.files(), "/thin/first", first));
        line.throttle(content.length / 13);
        Contents.writeToAll(alice.files(), "/thin/second", content);
        line.throttle(content.length / 7);
        assertArrayEquals(content, Contents.read(alice.files(), "/thin/second"));
      }
    }
  }

  private static FaultProxy before(LocalCluster cluster, String node) {
    FaultProxy line = FaultProxy.inFrontOf(cluster.server(node).node().address());
    cluster.awaitStorageNodesUp(1);
    cluster.stop(node);
    cluster.server(node).configure("advertise", line.address());
    cluster.restart(node);
    return line;
  }
}
