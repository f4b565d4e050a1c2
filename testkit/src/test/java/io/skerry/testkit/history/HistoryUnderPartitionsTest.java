package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;

import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.fault.FakeClocks;
import io.skerry.testkit.fault.PartitionableNetwork;
import io.skerry.testkit.fault.PowerCutDisk;
import io.skerry.testkit.history.NamespaceWorkload.Mix;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Checks linearizability of namespace and data operations under network partitions. See
/// [NamespaceWorkload] and [DataFaultInjector] for longer runs.
@Order(1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("e2e")
@Tag("long")
@Requires({Feature.FAKETIME, Feature.LOOP_DEVICES})
class HistoryUnderPartitionsTest {
  private static final int DATA_GROUP = 1;
  private static final int DISK_MEBIBYTES = 4_096;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<Integer> SKEW_SECONDS = List.of(-7_200, -2, 2, 7_200);

  /// Equals the client's timeout for one attempt, so clients fail over just as the election starts.
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

  /// Twice per election timeout, a Raft leader checks that a quorum responded within 90% of that
  /// timeout. After this pause the check runs immediately and passes, so the old leader does not
  /// step down until well after a new one is elected.
  private static final Duration SHORT_PAUSE = ELECTION_TIMEOUT.multipliedBy(8).dividedBy(10);

  /// Short leases speed up failure detection and garbage collection.
  private static final ClusterSpec SPEC =
      new ClusterSpec(3, 0, 1, "256m")
          .withProcesses()
          .withSetting("electionTimeout", ELECTION_TIMEOUT.toMillis() + "ms")
          .withSetting("nodeLease", "3s")
          .withSetting("openFileLease", "2s");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  private static FakeClocks clocks;
  private static PartitionableNetwork network;
  private static LocalCluster cluster;
  private static Optional<PowerCutDisk> disk = Optional.empty();

  @BeforeAll
  static void start() {
    clocks = new FakeClocks(directory.resolve("clocks"));
    network = new PartitionableNetwork(SPEC.metadata() + DataFaultInjector.NODES.size());
    cluster =
        LocalCluster.start(
            SPEC,
            directory.resolve("cluster"),
            server -> {
              network.attach(server);
              if (server.name().equals(DataFaultInjector.FAULTY_DISK_NODE)) {
                Path data = server.directory().resolve("data");
                disk = Optional.of(PowerCutDisk.mountOver(data, DISK_MEBIBYTES));
              } else if (!DataFaultInjector.NODES.contains(server.name())) {
                clocks.install(server);
              }
            });
  }

  @AfterAll
  static void stop() {
    disk.ifPresent(PowerCutDisk::close);
    cluster.close();
    network.close();
  }

  /// P1, P2 and P3: clients make progress, acknowledged writes survive, and no read is torn. Must
  /// run before any clock is skewed.
  @Test
  @Order(1)
  void dataIsLinearizableUnderServerAndDiskFaults(TestReporter reporter) {
    try {
      DataFaultInjector.addNodes(cluster);
      new DataFaultInjector(cluster, network, disk.orElseThrow()).check(reporter);
    } finally {
      network.heal();
    }
  }

  /// P2 and P8: a leader that is isolated from its peers but not from clients serves no stale
  /// reads, even with clock skew.
  @Test
  @Order(2)
  void namespaceIsLinearizableWithIsolatedLeader(TestReporter reporter) {
    NamespaceWorkload workload =
        new NamespaceWorkload(
            cluster, new Mix(NamespaceWorkload.OPERATIONS, 150, 600, 0, 0, List.of()), directory);
    workload.check(
        reporter,
        (number, random) -> {
          String leader = cluster.awaitLeader(DATA_GROUP);
          // Cycle through: short pause; short pause with skew; long pause with skew, then kill.
          int kind = (number - 1) % 3;
          try (NamespaceWorkload.StaleClients staleClients = workload.connectStaleClients()) {
            if (kind > 0) {
              clocks.of(leader).set(randomSkew(random));
            }
            network.isolate(leader);
            cluster.pause(leader);
            if (kind == 2) {
              resumeAfterElection(workload, leader, staleClients);
            } else {
              resumeBeforeElection(workload, leader, staleClients);
            }
          } finally {
            network.heal();
          }
          clocks.of(leader).set(Duration.ZERO);
          if (kind == 2) {
            cluster.kill(leader);
            cluster.restart(leader);
          }
        });
  }

  private static Duration randomSkew(SplittableRandom random) {
    return Duration.ofSeconds(SKEW_SECONDS.get(random.nextInt(SKEW_SECONDS.size())));
  }

  /// Reads from the old leader after the new one has committed. Only the expiry of the leader lease
  /// prevents a stale read.
  private static void resumeBeforeElection(
      NamespaceWorkload workload, String leader, NamespaceWorkload.StaleClients staleClients)
      throws InterruptedException {
    Thread.sleep(SHORT_PAUSE); // fault duration
    cluster.resume(leader);
    workload.awaitCalls(NamespaceWorkload.CLIENTS * 2);
    staleClients.sendReads();
    awaitOtherLeader(leader);
  }

  /// Resumes the old leader with reads queued in its sockets after the new one has made progress.
  private static void resumeAfterElection(
      NamespaceWorkload workload, String leader, NamespaceWorkload.StaleClients staleClients) {
    awaitOtherLeader(leader);
    workload.awaitCalls(NamespaceWorkload.CLIENTS * 10);
    staleClients.sendReads();
    cluster.resume(leader);
  }

  private static void awaitOtherLeader(String leader) {
    await().atMost(TIMEOUT).until(() -> !cluster.awaitLeader(DATA_GROUP).equals(leader));
  }
}
