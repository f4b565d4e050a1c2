package io.skerry.testkit.history;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.history.NameRun.Mix;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// P2 and P8: whatever happens to the metadata servers, one order explains what eight clients saw.
/// [NameRun] says how to make it long.
@Order(1)
@ExclusiveCluster
class HistoryUnderFaultsTest {
  private static final int DATA_GROUP = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Mix CHANGING =
      new Mix(NameRun.OPERATIONS, 150, 600, 0, 0, List.of("a", "b", "c"));

  /// What is changed is not kept in memory before it has been left alone for a second.
  private static final Mix KEEPING =
      new Mix(8 * NameRun.OPERATIONS, 3_000, 2, 8 << 20, 10_000_000, List.of());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void oneOrderExplainsWhatClientsSawWhileServersFailed(
      LocalCluster cluster, TestReporter reporter) {
    NameRun run = check(cluster, reporter, CHANGING);
    assertTrue(run.fromFollowers() > 0, run.repetition() + ": no follower has answered");
  }

  @Test
  void oneOrderExplainsWhatClientsSawThatAnswerFromMemory(
      LocalCluster cluster, TestReporter reporter) {
    NameRun run = check(cluster, reporter, KEEPING);
    long fromMemory = run.fromMemory();
    assertTrue(
        fromMemory > KEEPING.operations() / 10,
        run.repetition() + ": only " + fromMemory + " from memory");
  }

  private NameRun check(LocalCluster cluster, TestReporter reporter, Mix mix) {
    NameRun run = new NameRun(cluster, mix, directory);
    run.check(reporter, (number, random) -> disturb(cluster, run, number, random));
    return run;
  }

  private static void disturb(
      LocalCluster cluster, NameRun run, int number, SplittableRandom random)
      throws SkerryException {
    String leader = cluster.awaitLeader(DATA_GROUP);
    // The first two are never left to chance.
    switch (number <= 2 ? number : 1 + random.nextInt(3)) {
      case 1 -> pauseLeader(cluster, run, leader);
      case 2 -> {
        cluster.kill(leader);
        awaitOtherLeader(cluster, leader);
        cluster.restart(leader);
      }
      default -> {
        String follower = other(leader, random);
        cluster.kill(follower);
        run.awaitCalls(NameRun.CLIENTS * 10);
        cluster.restart(follower);
      }
    }
  }

  /// The classic: a leader that sleeps through the election of another one, and wakes up with
  /// questions in its sockets.
  private static void pauseLeader(LocalCluster cluster, NameRun run, String leader)
      throws SkerryException {
    try (NameRun.Latecomers latecomers = run.latecomers()) {
      cluster.pause(leader);
      try {
        awaitOtherLeader(cluster, leader);
        run.awaitCalls(NameRun.CLIENTS * 10);
        latecomers.ask();
      } finally {
        cluster.resume(leader);
      }
    }
  }

  private static void awaitOtherLeader(LocalCluster cluster, String leader) {
    await().atMost(TIMEOUT).until(() -> !cluster.awaitLeader(DATA_GROUP).equals(leader));
  }

  private static String other(String leader, SplittableRandom random) {
    List<String> others = Stream.of("m1", "m2", "m3").filter(name -> !name.equals(leader)).toList();
    return others.get(random.nextInt(others.size()));
  }
}
