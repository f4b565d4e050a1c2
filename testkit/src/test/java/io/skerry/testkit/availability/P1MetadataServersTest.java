package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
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

/// P1 and P2 during metadata membership changes: acknowledged writes survive, and clients and
/// storage nodes keep working after every server in their configuration has been replaced.
@Order(1)
@Tag("e2e")
@Tag("long")
class P1MetadataServersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Starting six processes at once on two cores can take almost a minute while other tests run.
  private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(2);

  private static final int WRITERS = 16;
  private static final String WRITE_DIRECTORY = "/demo/written";

  /// Delay between writes, except around the leader crash. Limits the number of files to verify.
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(800);

  private static final List<String> INITIAL_SERVERS = List.of("m1", "m2", "m3");

  @TempDir Path directory;

  @Test
  void replacingAllServersUnderLoadLosesNoWrites() throws Exception {
    ClusterSpec spec = ClusterSpec.standard().withProcesses("m.");
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      Writers writers = Writers.start(alice.files(), WRITE_DIRECTORY, WRITERS, WRITE_INTERVAL);
      try (writers) {
        MetadataJoins.addLearner(cluster, cli, "m4", "far");
        assertEquals(INITIAL_SERVERS, votersOf(admin));
        assertLocalFollowerReads(cluster, "far");
        String killed = killLeaderDuringPromotion(cluster, admin, writers);
        cli.succeed("node", "voter", "m4");
        await().atMost(TIMEOUT).until(() -> votersOf(admin).contains("m4"));
        assertEquals(List.of("m1", "m2", "m3", "m4"), votersOf(admin));
        admin
            .cluster()
            .updateNamespace("demo", NamespaceSettings.of(NamespaceSetting.VOTERS, List.of()));
        MetadataJoins.ensureRunning(cluster, List.of(killed));
        replaceInitialServers(cluster, cli, admin, writers);
      }
      System.out.println("files written during membership changes: " + writers.written());
      assertSurvivesFullRestart(cluster, alice);
      Writers.check(alice.files(), WRITE_DIRECTORY, writers.written());
    }
  }

  /// Kills the leader of the writers' metadata group while it promotes a learner. The learner is
  /// paused so that the membership change cannot complete first.
  ///
  /// @return the name of the killed leader
  private static String killLeaderDuringPromotion(
      LocalCluster cluster, Skerry admin, Writers writers) throws IOException {
    writers.setInterval(Duration.ZERO);
    writers.awaitMore();
    cluster.pause("m4");
    admin
        .cluster()
        .updateNamespace(
            "demo", NamespaceSettings.of(NamespaceSetting.VOTERS, List.of("m1", "m2", "m3", "m4")));
    String changeMetric = "skerry_raft_voter_change_status{group=\"1\"}";
    String leader =
        await()
            .atMost(TIMEOUT)
            .until(
                () ->
                    INITIAL_SERVERS.stream()
                        .filter(name -> StatusPages.metric(cluster, name, changeMetric) > 0)
                        .findAny(),
                Optional::isPresent)
            .orElseThrow();
    cluster.kill(leader);
    cluster.resume("m4");
    writers.awaitMore();
    writers.setInterval(WRITE_INTERVAL);
    return leader;
  }

  private static void replaceInitialServers(
      LocalCluster cluster, CliRun cli, Skerry admin, Writers writers) throws IOException {
    String leader = cluster.awaitLeader(0);
    remove(cluster, cli, leader);
    assertRestartRefused(cluster.server(leader));
    writers.awaitMore();
    assertEquals(
        Stream.of("m1", "m2", "m3", "m4").filter(name -> !name.equals(leader)).toList(),
        votersOf(admin));
    assertToleratesOneCrash(cluster, writers, leader);

    for (String initial : INITIAL_SERVERS) {
      if (!initial.equals(leader)) {
        String successor = initial.replace('m', 'n');
        join(cluster, cli, successor);
        // A client discovers new servers only if it sends a request before all known servers leave.
        assertTrue(votersOf(admin).contains(successor));
        remove(cluster, cli, initial);
      }
    }
    writers.awaitMore();
    assertTrue(INITIAL_SERVERS.stream().noneMatch(initial -> votersOf(admin).contains(initial)));
  }

  /// Verifies that the learner at `site` serves local clients that allow stale reads.
  private static void assertLocalFollowerReads(LocalCluster cluster, String site)
      throws IOException {
    ClientConfig config =
        cluster
            .config("alice", site)
            .withMetadataCacheBytes(1 << 20)
            .withMetadataStaleness(Duration.ofSeconds(20));
    try (Skerry reader = Skerry.connect(config)) {
      await()
          .atMost(TIMEOUT)
          .until(() -> {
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
    // A new leader presumes that servers are up, so a restarted one may still be starting.
    MetadataJoins.ensureRunning(cluster, List.of());
    cli.succeed("node", "remove", name);
    ClusterNode removed = cluster.server(name);
    await().atMost(TIMEOUT).until(() -> !removed.isAlive());
    assertTrue(removed.logTail().contains("was removed from the cluster"), removed::logTail);
  }

  private static void assertRestartRefused(ClusterNode removed) {
    ClusterNode.ExitResult exit = removed.startExpectingFailure();
    assertEquals(1, exit.exitCode());
    assertTrue(String.join("\n", exit.stderr()).contains("was removed from the cluster"));
  }

  /// Returns the servers that are voters in every metadata group.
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

  /// Verifies that the remaining three voters tolerate one crash.
  private static void assertToleratesOneCrash(
      LocalCluster cluster, Writers writers, String removed) {
    String victim =
        INITIAL_SERVERS.stream().filter(name -> !name.equals(removed)).findFirst().orElseThrow();
    cluster.kill(victim);
    writers.awaitMore();
    MetadataJoins.ensureRunning(cluster, List.of(victim));
  }

  /// Kills and restarts all servers. The storage nodes still have their original configuration.
  private static void assertSurvivesFullRestart(LocalCluster cluster, Skerry alice) {
    List<String> names =
        cluster.servers().stream().filter(ClusterNode::isAlive).map(ClusterNode::name).toList();
    cluster.killAll();
    assertFalse(cluster.servers().stream().anyMatch(ClusterNode::isAlive));
    names.forEach(cluster::restart);
    eventually(cluster, names, () -> alice.files().stat(WRITE_DIRECTORY));
    // Overwrite, because a failed attempt may have created the file.
    eventually(
        cluster,
        names,
        () -> Contents.overwrite(alice.files(), "/demo/after", Contents.of(7, 70_000)));
  }

  /// Retries `step` until it succeeds. On timeout, reports the last failure and the servers' logs.
  private static void eventually(LocalCluster cluster, List<String> names, ThrowingRunnable step) {
    AtomicReference<String> reason = new AtomicReference<>("the first attempt did not complete");
    try {
      await()
          .atMost(RESTART_TIMEOUT)
          .ignoreExceptionsMatching(failure -> {
            reason.set(failure.toString());
            return failure instanceof IOException;
          })
          .untilAsserted(step);
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException(reason.get() + cluster.logTails(names), e);
    }
  }
}
