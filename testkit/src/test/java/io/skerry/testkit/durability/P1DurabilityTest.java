package io.skerry.testkit.durability;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// P1: acknowledged writes survive a simultaneous SIGKILL of all servers.
@ExclusiveCluster
class P1DurabilityTest {
  private static final int FILES_BEFORE_KILL = 40;

  @Test
  void acknowledgedFilesSurviveKillingAllServers(LocalCluster cluster) throws Exception {
    Map<String, Integer> acknowledged = writeUntilKilled(cluster);
    assertTrue(acknowledged.size() >= FILES_BEFORE_KILL, "acknowledged " + acknowledged.size());

    cluster.servers().forEach(server -> cluster.restart(server.name()));
    cluster.awaitLeader(1);
    cluster.awaitStorageNodesUp(ExclusiveCluster.STORAGE_NODES);
    try (Skerry alice = cluster.connect("alice")) {
      for (Map.Entry<String, Integer> file : acknowledged.entrySet()) {
        byte[] expected = Contents.of(file.getValue(), lengthOf(file.getValue()));
        assertArrayEquals(expected, Contents.read(alice.files(), file.getKey()), file.getKey());
      }
    }
  }

  private static Map<String, Integer> writeUntilKilled(LocalCluster cluster) throws Exception {
    Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
    CountDownLatch progress = new CountDownLatch(FILES_BEFORE_KILL);
    try (Skerry alice =
        Skerry.connect(cluster.config("alice", "a").withCallTimeout(Duration.ofSeconds(3)))) {
      AtomicBoolean killed = new AtomicBoolean();
      Thread writer =
          Thread.ofPlatform().start(() -> write(alice, acknowledged, progress, killed::get));
      assertTrue(progress.await(120, TimeUnit.SECONDS), "the writer stalled");
      killed.set(true);
      cluster.killAll();
      writer.join(Duration.ofSeconds(60));
      assertFalse(writer.isAlive(), "the writer did not stop after the cluster was killed");
    }
    for (ClusterNode server : cluster.servers()) {
      assertFalse(server.isAlive());
    }
    return acknowledged;
  }

  private static void write(
      Skerry alice,
      Map<String, Integer> acknowledged,
      CountDownLatch progress,
      BooleanSupplier killed) {
    for (int i = 0; i < 100_000; i++) {
      String path = "/demo/f" + i;
      try {
        Contents.write(alice.files(), path, Contents.of(i, lengthOf(i)));
      } catch (IOException e) {
        if (killed.getAsBoolean()) {
          return; // the cluster was killed; only earlier acknowledged writes count
        }
        continue; // timed out on a slow machine; unacknowledged writes are not checked
      }
      acknowledged.put(path, i);
      progress.countDown();
    }
  }

  /// Returns a mix of sizes: streamed uploads, single-message uploads and inline files.
  private static int lengthOf(int i) {
    return i % 10 == 0 ? 2_500_000 : i % 2 == 0 ? 70_000 + 37 * i : 1 + 37 * i;
  }
}
