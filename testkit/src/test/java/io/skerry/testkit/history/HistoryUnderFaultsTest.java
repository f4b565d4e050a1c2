package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.history.NamespaceWorkload.Mix;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// P2 and P8: namespace operations stay linearizable while metadata servers are paused and killed.
/// See [NamespaceWorkload] for longer runs.
@Order(1)
@ExclusiveCluster
class HistoryUnderFaultsTest {
  private static final int DATA_GROUP = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Mix WRITE_HEAVY =
      new Mix(NamespaceWorkload.OPERATIONS, 150, 600, 0, 0, List.of("a", "b", "c"));

  /// Mutations are rare because an entry is cached only after it has been unchanged for a second.
  private static final Mix CACHED_READS =
      new Mix(8 * NamespaceWorkload.OPERATIONS, 3_000, 2, 8 << 20, 10_000_000, List.of());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Tag("long")
  void historyIsLinearizableUnderServerFailures(LocalCluster cluster, TestReporter reporter) {
    NamespaceWorkload workload = check(cluster, reporter, WRITE_HEAVY);
    assertTrue(workload.followerReads() > 0, workload.seedOption() + ": no follower served a read");
  }

  @Test
  void historyIsLinearizableWithClientCaching(LocalCluster cluster, TestReporter reporter) {
    NamespaceWorkload workload = check(cluster, reporter, CACHED_READS);
    long cacheHits = workload.cacheHits();
    assertTrue(
        cacheHits > CACHED_READS.operations() / 10,
        workload.seedOption() + ": only " + cacheHits + " cache hits");
  }

  private NamespaceWorkload check(LocalCluster cluster, TestReporter reporter, Mix mix) {
    NamespaceWorkload workload = new NamespaceWorkload(cluster, mix, directory);
    workload.check(reporter, (number, random) -> injectFault(cluster, workload, number, random));
    return workload;
  }

  private static void injectFault(
      LocalCluster cluster, NamespaceWorkload workload, int number, SplittableRandom random)
      throws SkerryException {
    String leader = cluster.awaitLeader(DATA_GROUP);
    // Every run starts with a leader pause and a leader kill.
    switch (number <= 2 ? number : 1 + random.nextInt(3)) {
      case 1 -> pauseLeader(cluster, workload, leader);
      case 2 -> {
        cluster.kill(leader);
        awaitOtherLeader(cluster, leader);
        cluster.restart(leader);
      }
      default -> {
        String follower = randomFollower(leader, random);
        cluster.kill(follower);
        workload.awaitCalls(NamespaceWorkload.CLIENTS * 10);
        cluster.restart(follower);
      }
    }
  }

  /// Pauses the leader until it is deposed, then resumes it with reads queued in its sockets.
  private static void pauseLeader(LocalCluster cluster, NamespaceWorkload workload, String leader)
      throws SkerryException {
    try (NamespaceWorkload.StaleClients staleClients = workload.connectStaleClients()) {
      cluster.pause(leader);
      try {
        awaitOtherLeader(cluster, leader);
        workload.awaitCalls(NamespaceWorkload.CLIENTS * 10);
        staleClients.sendReads();
      } finally {
        cluster.resume(leader);
      }
    }
  }

  private static void awaitOtherLeader(LocalCluster cluster, String leader) {
    await().atMost(TIMEOUT).until(() -> !cluster.awaitLeader(DATA_GROUP).equals(leader));
  }

  private static String randomFollower(String leader, SplittableRandom random) {
    List<String> others = Stream.of("m1", "m2", "m3").filter(name -> !name.equals(leader)).toList();
    return others.get(random.nextInt(others.size()));
  }
}
