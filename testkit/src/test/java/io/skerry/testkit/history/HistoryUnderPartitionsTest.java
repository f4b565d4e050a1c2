package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;

import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.fault.CutNetwork;
import io.skerry.testkit.fault.FakeClocks;
import io.skerry.testkit.fault.PowerCutDisk;
import io.skerry.testkit.history.NameRun.Mix;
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

/// Histories of names and of contents on a network that can be cut. [NameRun] and [ContentFaults]
/// say how to make them long.
@Order(1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("e2e")
@Requires({Feature.FAKETIME, Feature.LOOP_DEVICES})
class HistoryUnderPartitionsTest {
  private static final int DATA_GROUP = 1;
  private static final int DISK_MEBIBYTES = 4_096;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<Integer> WRONG_SECONDS = List.of(-7_200, -2, 2, 7_200);

  /// As long as a client waits for a silent server: it turns to the others when they elect.
  private static final Duration ELECTION = Duration.ofSeconds(3);

  /// Raft looks twice in an election timeout whether its leader has been answered within nine
  /// tenths of one. Who wakes up after this time looks at once, finds nothing wrong, and takes
  /// himself for the leader until well after the others have elected one.
  private static final Duration NAP = ELECTION.multipliedBy(8).dividedBy(10);

  /// Storage nodes are soon taken for down, and what was replaced is soon garbage.
  private static final ClusterSpec SPEC =
      new ClusterSpec(3, 0, 1, "256m")
          .withProcesses()
          .withSetting("electionTimeout", ELECTION.toMillis() + "ms")
          .withSetting("nodeLease", "3s")
          .withSetting("openFileLease", "2s");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  private static FakeClocks clocks;
  private static CutNetwork network;
  private static LocalCluster cluster;
  private static Optional<PowerCutDisk> disk = Optional.empty();

  @BeforeAll
  static void start() {
    clocks = new FakeClocks(directory.resolve("clocks"));
    network = new CutNetwork(SPEC.metadata() + ContentFaults.NODES.size());
    cluster =
        LocalCluster.start(
            SPEC,
            directory.resolve("cluster"),
            server -> {
              network.enter(server);
              if (server.name().equals(ContentFaults.AILING)) {
                Path data = server.directory().resolve("data");
                disk = Optional.of(PowerCutDisk.mountOver(data, DISK_MEBIBYTES));
              } else if (!ContentFaults.NODES.contains(server.name())) {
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

  /// P1, P2 and P3: clients go on, nothing that was acknowledged is lost, and nobody reads a
  /// mixture. Comes before any clock has been wrong.
  @Test
  @Order(1)
  void oneOrderExplainsContentsWhileServersAndDisksFail(TestReporter reporter) {
    try {
      ContentFaults.addNodes(cluster);
      new ContentFaults(cluster, network, disk.orElseThrow()).check(reporter);
    } finally {
      network.heal();
    }
  }

  /// P2 and P8: a leader that is cut off from the other metadata servers, but not from its clients,
  /// tells them nothing that has ceased to be true, even if its clock is wrong, too.
  @Test
  @Order(2)
  void oneOrderExplainsWhatClientsSawOnBothSides(TestReporter reporter) {
    NameRun run =
        new NameRun(cluster, new Mix(NameRun.OPERATIONS, 150, 600, 0, 0, List.of()), directory);
    run.check(
        reporter,
        (number, random) -> {
          String leader = cluster.awaitLeader(DATA_GROUP);
          // In turn: after a nap; the same with a wrong clock; that, asleep, and then killed.
          int kind = (number - 1) % 3;
          try (NameRun.Latecomers latecomers = run.latecomers()) {
            if (kind > 0) {
              clocks.of(leader).set(wrong(random));
            }
            network.cutOff(leader);
            cluster.pause(leader);
            if (kind == 2) {
              sleep(run, leader, latecomers);
            } else {
              nap(run, leader, latecomers);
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

  private static Duration wrong(SplittableRandom random) {
    return Duration.ofSeconds(WRONG_SECONDS.get(random.nextInt(WRONG_SECONDS.size())));
  }

  /// The leader is asked when another one has committed, and only its lease keeps it from
  /// answering.
  private static void nap(NameRun run, String leader, NameRun.Latecomers latecomers)
      throws InterruptedException {
    Thread.sleep(NAP); // how long the fault lasts
    cluster.resume(leader);
    run.awaitCalls(NameRun.CLIENTS * 2);
    latecomers.ask();
    awaitOtherLeader(leader);
  }

  /// The leader wakes up with questions in its sockets when the others have gone on without it.
  private static void sleep(NameRun run, String leader, NameRun.Latecomers latecomers) {
    awaitOtherLeader(leader);
    run.awaitCalls(NameRun.CLIENTS * 10);
    latecomers.ask();
    cluster.resume(leader);
  }

  private static void awaitOtherLeader(String leader) {
    await().atMost(TIMEOUT).until(() -> !cluster.awaitLeader(DATA_GROUP).equals(leader));
  }
}
