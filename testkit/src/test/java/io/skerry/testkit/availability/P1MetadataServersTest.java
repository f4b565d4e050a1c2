package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.MetadataJoins;
import io.skerry.testkit.support.StatusPages;
import io.skerry.testkit.support.Writers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P1 and P2 while metadata servers come and go: what was acknowledged is there, and clients and
/// storage nodes go on when all servers that they were configured with are gone.
@Order(1)
@Tag("e2e")
class P1MetadataServersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Beside other tests, six processes that start at once on two cores may take most of a minute.
  private static final Duration RESTART = Duration.ofMinutes(2);

  private static final int WRITERS = 16;
  private static final String WRITTEN = "/demo/written";

  /// Of each writer while no leader is about to die: all files are read at the end.
  private static final Duration PACE = Duration.ofMillis(800);

  private static final List<String> FOUNDERS = List.of("m1", "m2", "m3");

  @TempDir Path directory;

  @Test
  void allServersAreReplacedWhileClientsWriteAndNothingIsLost() throws Exception {
    ClusterSpec spec = ClusterSpec.standard().withProcesses("m.");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      Writers writers = Writers.start(alice.files(), WRITTEN, WRITERS, PACE);
      try (writers) {
        MetadataJoins.learn(cluster, cli, "m4", "far");
        assertEquals(FOUNDERS, votersOf(admin));
        answersNearby(cluster, "far");
        String killed = giveAVoteAndKillTheLeader(cluster, admin, writers);
        cli.succeed("node", "voter", "m4");
        await().atMost(TIMEOUT).until(() -> votersOf(admin).contains("m4"));
        assertEquals(List.of("m1", "m2", "m3", "m4"), votersOf(admin));
        admin
            .cluster()
            .updateNamespace("demo", NamespaceUpdate.builder().voters(List.of()).build());
        MetadataJoins.bringBack(cluster, List.of(killed));
        replaceFounders(cluster, cli, admin, writers);
      }
      System.out.println("files written while servers came and went: " + writers.written());
      everythingComesBack(cluster, alice);
      Writers.check(alice.files(), WRITTEN, writers.written());
    }
  }

  /// In the group of the writers. The learner sleeps, so the change that gives it a vote there
  /// cannot end before the leader's death.
  ///
  /// @return who has led
  private static String giveAVoteAndKillTheLeader(
      LocalCluster cluster, Skerry admin, Writers writers) throws IOException {
    writers.pause(Duration.ZERO);
    writers.awaitMore();
    cluster.pause("m4");
    admin
        .cluster()
        .updateNamespace(
            "demo", NamespaceUpdate.builder().voters(List.of("m1", "m2", "m3", "m4")).build());
    String changing = "skerry_raft_voter_change_status{group=\"1\"}";
    String leader =
        await()
            .atMost(TIMEOUT)
            .until(
                () ->
                    FOUNDERS.stream()
                        .filter(name -> StatusPages.metric(cluster, name, changing) > 0)
                        .findAny(),
                Optional::isPresent)
            .orElseThrow();
    cluster.kill(leader);
    cluster.resume("m4");
    writers.awaitMore();
    writers.pause(PACE);
    return leader;
  }

  private static void replaceFounders(
      LocalCluster cluster, CliRun cli, Skerry admin, Writers writers) throws IOException {
    String leader = cluster.awaitLeader(0);
    remove(cluster, cli, leader);
    doesNotStartAgain(cluster.server(leader));
    writers.awaitMore();
    assertEquals(
        Stream.of("m1", "m2", "m3", "m4").filter(name -> !name.equals(leader)).toList(),
        votersOf(admin));
    killOneAndGoOn(cluster, writers, leader);

    for (String founder : FOUNDERS) {
      if (!founder.equals(leader)) {
        String successor = founder.replace('m', 'n');
        join(cluster, cli, successor);
        // Who makes no call while all whom it knows leave, cannot find those who came.
        assertTrue(votersOf(admin).contains(successor));
        remove(cluster, cli, founder);
      }
    }
    writers.awaitMore();
    assertTrue(FOUNDERS.stream().noneMatch(founder -> votersOf(admin).contains(founder)));
  }

  /// Clients at its site are answered there, if they allow answers of an age.
  private static void answersNearby(LocalCluster cluster, String site) throws IOException {
    ClientConfig config =
        cluster
            .config("alice", site)
            .withMetadataCacheBytes(1 << 20)
            .withMetadataStaleness(Duration.ofSeconds(20));
    try (Skerry reader = Skerry.connect(config)) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> {
                assertTrue(reader.files().exists("/demo"));
                reader.files().exists("/demo/f" + reader.metadataCache().misses());
                return reader.metadataCache().followerReads() > 0;
              });
    }
  }

  private static void join(LocalCluster cluster, CliRun cli, String name) throws IOException {
    MetadataJoins.start(cluster, cli, name, "a");
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> cluster.server(name).isAlive() && votersOf(admin).contains(name));
    }
  }

  private static void remove(LocalCluster cluster, CliRun cli, String name) {
    cli.succeed("node", "remove", name);
    ClusterNode gone = cluster.server(name);
    await().atMost(TIMEOUT).until(() -> !gone.isAlive());
    assertTrue(gone.logTail().contains("was removed from the cluster"), gone::logTail);
  }

  private static void doesNotStartAgain(ClusterNode gone) {
    ClusterNode.ExitResult ended = gone.startExpectingFailure();
    assertEquals(1, ended.exitCode());
    assertTrue(String.join("\n", ended.stderr()).contains("was removed from the cluster"));
  }

  /// Those that vote in every group.
  private static List<String> votersOf(Skerry admin) {
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                admin.cluster().describe().groups().stream()
                    .map(group -> group.members().stream().sorted().toList())
                    .reduce((one, other) -> one.stream().filter(other::contains).toList())
                    .orElseThrow(),
            voters -> !voters.isEmpty());
  }

  /// Three are left: one of them may die.
  private static void killOneAndGoOn(LocalCluster cluster, Writers writers, String removed) {
    String victim =
        FOUNDERS.stream().filter(name -> !name.equals(removed)).findFirst().orElseThrow();
    cluster.kill(victim);
    writers.awaitMore();
    MetadataJoins.bringBack(cluster, List.of(victim));
  }

  /// Every process ends and starts again, storage nodes with the configuration of the beginning.
  private static void everythingComesBack(LocalCluster cluster, Skerry alice) {
    List<String> names =
        cluster.servers().stream().filter(ClusterNode::isAlive).map(ClusterNode::name).toList();
    cluster.killAll();
    assertFalse(cluster.servers().stream().anyMatch(ClusterNode::isAlive));
    names.forEach(cluster::restart);
    eventually(cluster, names, () -> alice.files().stat(WRITTEN));
    // An attempt that fails may have made the file.
    eventually(
        cluster,
        names,
        () -> Contents.overwrite(alice.files(), "/demo/after", Contents.of(7, 7_000)));
  }

  /// Says why the step failed last, and then what these servers have logged.
  private static void eventually(LocalCluster cluster, List<String> names, ThrowingRunnable step) {
    AtomicReference<String> reason = new AtomicReference<>("the first attempt did not end");
    try {
      await()
          .atMost(RESTART)
          .ignoreExceptionsMatching(
              failure -> {
                reason.set(failure.toString());
                return failure instanceof IOException;
              })
          .untilAsserted(step);
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException(reason.get() + cluster.logTails(names), e);
    }
  }
}
