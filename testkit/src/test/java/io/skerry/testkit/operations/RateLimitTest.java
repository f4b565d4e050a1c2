package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileReader;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A namespace's rate limits hold for all clients together, which slow down instead of failing.
/// Only minimum durations are asserted, so a slow machine cannot fail the tests.
@Tag("e2e")
@Tag("long")
@Order(2)
final class RateLimitTest {
  private static final int MIB = 1 << 20;

  @TempDir static Path directory;
  private static LocalCluster cluster;
  private static CliRun cli;

  private interface Work {
    void run(Skerry client, int thread) throws IOException;
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = LocalCluster.start(ClusterSpec.standard().withSites(3), directory.resolve("cluster"));
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /// Runs threads on two clients, and returns the seconds until all have finished.
  private static double seconds(ClientConfig config, int threads, Work work) throws Exception {
    try (Skerry one = Skerry.connect(config);
        Skerry two = Skerry.connect(config);
        ExecutorService pool = Executors.newCachedThreadPool()) {
      long start = System.nanoTime();
      List<Future<?>> results = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        int thread = i;
        results.add(
            pool.submit(() -> {
              work.run(thread % 2 == 0 ? one : two, thread);
              return thread;
            }));
      }
      for (Future<?> result : results) {
        result.get();
      }
      return (System.nanoTime() - start) / 1e9;
    }
  }

  private static void assertAtLeast(double expected, double seconds) {
    System.out.printf("%.1f s, at least %.1f s%n", seconds, expected);
    assertTrue(seconds >= expected, seconds + " s");
  }

  /// Its call timeout is shorter than the waits.
  private static ClientConfig impatient() {
    return cluster.config("alice", "a").withCallTimeout(Duration.ofSeconds(4));
  }

  @Test
  void operationsOfAllClientsAndBatchesShareTheLimit() throws Exception {
    cli.succeed("namespace", "create", "slow", "--owner", "alice", "--max-ops=10");
    assertEquals(
        1,
        cli.run(List.of("--as", "alice", "namespace", "set", "slow", "max-ops=none")).exitCode());
    assertAtLeast(
        6,
        seconds(impatient(), 70, (client, i) -> client.files().createDirectory("/slow/" + i, 0)));

    cli.succeed("namespace", "set", "slow", "max-ops=50");
    for (int i = 0; i < 150; i++) {
      Files.createDirectories(cli.home().resolve("tree/" + i));
    }
    assertAtLeast(2, seconds(impatient(), 1, (_, _) -> cli.succeed("put", "-r", "tree", "/slow/")));
  }

  @Test
  void followersDoNotServeReadsPastTheLimit() throws Exception {
    cli.succeed("namespace", "create", "replicated", "--owner", "alice", "--max-ops=20");
    String site = cluster.awaitLeader(1).equals("m1") ? "b" : "a";
    ClientConfig config =
        cluster
            .config("alice", site)
            .withMetadataCacheBytes(MIB)
            .withMetadataStaleness(Duration.ofSeconds(5));
    long before = System.nanoTime();
    try (Skerry near = Skerry.connect(config);
        Skerry plain = cluster.connect("alice")) {
      near.files().createDirectory("/replicated/d", 0755);
      for (int i = 0; i < 40; i++) {
        near.files().exists("/replicated/d/" + i);
        plain.files().exists("/replicated/d/" + i);
      }
    }
    assertAtLeast(3, (System.nanoTime() - before) / 1e9);
  }

  @Test
  void readsAndWritesOfAllClientsAndNodesShareTheBandwidth() throws Exception {
    cli.succeed("namespace", "create", "narrow", "--owner", "alice", "--max-bandwidth=2M");
    Work write = (it, i) -> Contents.write(it.files(), "/narrow/" + i, Contents.of(i, 3 * MIB));
    assertAtLeast(5, seconds(impatient(), 4, write));
    Work read =
        (it, i) ->
            assertArrayEquals(Contents.of(i, 3 * MIB), Contents.read(it.files(), "/narrow/" + i));
    assertAtLeast(5, seconds(impatient(), 4, read));
  }

  @Test
  void batchOfSmallFilesPaysOverSeveralAttempts() throws Exception {
    cli.succeed("namespace", "create", "batched", "--owner", "alice", "--max-bandwidth=500K");
    Path small = Files.createDirectories(cli.home().resolve("small"));
    for (int i = 0; i < 40; i++) {
      Files.write(small.resolve("f" + i), Contents.of(i, 50 << 10));
    }
    Work put = (_, _) -> cli.succeed("put", "-r", "small", "/batched/");
    assertAtLeast(3, seconds(impatient(), 1, put));
  }

  @Test
  void readThatOutlastsItsCapabilityContinues() throws Exception {
    cli.succeed("namespace", "create", "trickle", "--owner", "alice");
    try (Skerry alice = Skerry.connect(impatient())) {
      Contents.write(alice.files(), "/trickle/file", Contents.of(1, MIB));
      cli.succeed("namespace", "set", "trickle", "max-bandwidth=32K");
      byte[] bytes = new byte[MIB];
      Work read =
          (it, _) -> {
            try (FileReader reader = it.files().open("/trickle/file")) {
              assertEquals(MIB, reader.read(0, bytes, 0, MIB));
            }
          };
      await().atMost(Duration.ofMinutes(2)).until(() -> seconds(impatient(), 1, read) > 26);
      assertArrayEquals(Contents.of(1, MIB), bytes);
    }
  }
}
