package io.skerry.testkit.fault;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.skerry.client.Skerry;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client keeps waiting for a node while the link is transferring data, even if one frame takes
/// longer than the inactivity timeout. `testkit/checks/low-bandwidth` covers the equivalent case of
/// many requests on a faster link.
@Tag("e2e")
class LowBandwidthTest {
  @Test
  void slowFrameDoesNotTriggerInactivityTimeout(@TempDir Path directory) throws Exception {
    // Too small to grow the proxy's receive window, so the second file keeps the window closed for
    // a full inactivity timeout.
    byte[] first = new byte[20_000];
    byte[] content = new byte[250_000];
    new Random(1).nextBytes(content);
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 0, 1, "192m"), directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin");
        FaultProxy proxy = installProxy(cluster, cluster.addStorageNode().name())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              admin.cluster().describe().nodes().stream()
                  .anyMatch(node -> node.address().equals(proxy.address())));
      admin
          .cluster()
          .createNamespace(TestNamespaces.plain("thin").withOwner("alice").withReplicas(1, 1));
      try (Skerry alice = cluster.connect("alice")) {
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .untilAsserted(() -> Contents.overwrite(alice.files(), "/thin/first", first));
        proxy.throttle(content.length / 13);
        Contents.writeToAll(alice.files(), "/thin/second", content);
        proxy.throttle(content.length / 7);
        assertArrayEquals(content, Contents.read(alice.files(), "/thin/second"));
      }
    }
  }

  private static FaultProxy installProxy(LocalCluster cluster, String node) {
    FaultProxy proxy = FaultProxy.inFrontOf(cluster.server(node).node().address());
    cluster.awaitStorageNodesUp(1);
    cluster.stop(node);
    cluster.server(node).configure("advertise", proxy.address());
    cluster.restart(node);
    return proxy;
  }
}
