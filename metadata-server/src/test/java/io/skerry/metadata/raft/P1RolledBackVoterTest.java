package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.account.UserGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// P1: voters that start from older copies of their directories lose no entry that another has.
@Tag("e2e")
@Timeout(120)
final class P1RolledBackVoterTest {
  private static final UserGroup ACKNOWLEDGED = new UserGroup("acknowledged", 2);

  @TempDir private Path directory;
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(directory);
    cluster.commit(TestCluster.putUserGroup("early", 1));
    cluster.awaitConvergence();
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      cluster.stop(i);
    }
  }

  @Test
  void doesNotElectAPeerThatLacksAnEntryWhichItHadAcknowledged() throws Exception {
    int leader = cluster.leader();
    int restored = TestCluster.others(leader).getFirst();
    int lagging = TestCluster.others(leader).getLast();
    cluster.stop(restored);
    Path copy = cluster.copy(restored);
    cluster.start(restored);
    cluster.server(leader).transport().block(cluster.address(lagging), true);
    commitAndAwaitWitness(lagging, List.of(restored));

    cluster.stop(leader);
    cluster.stop(restored);
    cluster.restore(restored, copy);
    cluster.start(restored);

    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> !cluster.replica(lagging).rollbackFindings().isEmpty());
    await()
        .atMost(Duration.ofMinutes(1))
        .during(Duration.ofMillis(3L * TestServer.ELECTION_MILLIS))
        .until(() -> !cluster.replica(restored).isLeader() && !cluster.replica(lagging).isLeader());
    cluster.start(leader);
    assertTrue(cluster.awaitConvergence().contains(ACKNOWLEDGED));

    // It reports its progress again once it is resynchronized.
    commitAndAwaitWitness(lagging, List.of(restored));
    cluster.stop(leader);
    cluster.commit(TestCluster.putUserGroup("needs its vote", 3));
  }

  @Test
  void aRolledBackMajorityFollowsTheNewestVoterAndOtherwiseExcludesIt() throws Exception {
    stop();
    List<Path> copies = List.of(cluster.copy(0), cluster.copy(1), cluster.copy(0), cluster.copy(1));
    for (int i = 0; i < 3; i++) {
      cluster.start(i);
    }
    commitAndAwaitWitness(2, List.of(0, 1));

    stop();
    cluster.start(2);
    restoreMajority(copies.subList(0, 2));
    assertTrue(cluster.awaitConvergence().contains(ACKNOWLEDGED));

    cluster.replica(2).flush();
    stop();
    restoreMajority(copies.subList(2, 4));
    cluster.commit(TestCluster.putUserGroup("other history", 3));
    cluster.start(2);
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() ->
            cluster.replica(cluster.leader()).rollbackFindings().stream()
                .anyMatch(it -> it.diverged() && it.address().equals(cluster.address(2))));
    cluster.commit(TestCluster.putUserGroup("later", 4));
    assertEquals(
        List.of(ACKNOWLEDGED, new UserGroup("early", 1)),
        cluster.replica(2).readApplied(view -> view.scanAll(UserGroup.all())));
  }

  private void restoreMajority(List<Path> copies) throws IOException {
    for (int i = 0; i < 2; i++) {
      cluster.restore(i, copies.get(i));
      cluster.start(i);
    }
  }

  /// Commits an entry, and waits until the witness knows that the others have it.
  private void commitAndAwaitWitness(int witness, List<Integer> others) {
    long index =
        cluster.commit(TestCluster.putUserGroup(ACKNOWLEDGED.name(), ACKNOWLEDGED.gid())).index();
    for (int other : others) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() ->
              cluster.replica(witness).verifier().rememberedIndex(cluster.address(other)) >= index);
    }
  }
}
