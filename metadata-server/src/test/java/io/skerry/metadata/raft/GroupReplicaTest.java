package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests three replicas over real sockets with mutual TLS: P1 (acknowledged writes are durable), P3
/// (replicas are identical) and P8 (a retried request returns its original outcome).
@Order(1)
@Timeout(120)
final class GroupReplicaTest {
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofMinutes(5);

  @TempDir private Path directory;
  private TestCluster cluster;

  @BeforeEach
  void startThreeServers() throws IOException, GeneralSecurityException {
    cluster = new TestCluster(directory);
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      cluster.stop(i);
    }
  }

  @Test
  void committedCommandsReachEveryReplica() throws Exception {
    int leader = cluster.leader();
    List<CompletableFuture<Committed>> responses = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      responses.add(cluster.replica(leader).submit(TestCluster.putUserGroup("g" + i, i)));
    }
    for (int i = 0; i < responses.size(); i++) {
      Committed committed = responses.get(i).get(60, TimeUnit.SECONDS);
      assertEquals(Outcome.done((long) i), committed.outcome());
      assertTrue(committed.index() <= cluster.replica(leader).appliedIndex());
    }
    assertEquals(1_000, cluster.awaitConvergence().size());
    assertEquals(3, cluster.replica(leader).voters().size());
    for (int other : TestCluster.others(leader)) {
      assertEquals(Optional.of(cluster.address(leader)), cluster.replica(other).leaderAddress());
    }
  }

  @Test
  void followerRejectsCommandsWithLeaderHint() {
    int leader = cluster.leader();
    cluster.commit(TestCluster.putUserGroup("first", 1));
    int follower = TestCluster.others(leader).get(0);
    RefusedException refused =
        assertRefused(cluster.replica(follower).submit(TestCluster.putUserGroup("x", 1)));
    assertEquals(ErrorCode.NOT_LEADER, refused.code());
    assertEquals(cluster.address(leader), refused.leaderAddress());
  }

  @Test
  void readsAreLinearizableOnEveryReplica() throws Exception {
    for (int i = 0; i < 30; i++) {
      Committed committed = cluster.commit(TestCluster.putUserGroup("g", i));
      for (int server = 0; server < 3; server++) {
        try (View view = awaitView(cluster.replica(server))) {
          assertEquals(i, view.get(UserGroup.key("g")).orElseThrow().gid());
          assertTrue(view.index() >= committed.index());
        }
      }
    }
  }

  /// Retries the read, because a follower that does not know the leader yet fails with RETRY.
  private static View awaitView(GroupReplica replica) {
    return await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreException(ExecutionException.class)
        .until(() -> replica.linearizableView().get(10, TimeUnit.SECONDS), view -> true);
  }

  @Test
  void throwingCommandDoesNotAffectOthers() throws Exception {
    GroupReplica leader = cluster.replica(cluster.leader());
    Command broken =
        state -> {
          state.put(new UserGroup("half", 1));
          throw new IllegalStateException("injected failure");
        };
    CompletableFuture<Committed> before = leader.submit(TestCluster.putUserGroup("before", 1));
    CompletableFuture<Committed> failing =
        leader.submit(new Submission(Caller.SERVICE, Optional.empty(), broken));
    CompletableFuture<Committed> after = leader.submit(TestCluster.putUserGroup("after", 2));
    before.get(60, TimeUnit.SECONDS);
    after.get(60, TimeUnit.SECONDS);
    assertEquals(ErrorCode.INTERNAL, assertRefused(failing).code());
    assertEquals(
        List.of(new UserGroup("after", 2), new UserGroup("before", 1)), cluster.awaitConvergence());
  }

  @Test
  void acknowledgedWritesSurviveLeaderStop() throws Exception {
    List<Row> acknowledged = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 100; i++) {
        int gid = round * 100 + i;
        cluster.commit(TestCluster.putUserGroup("g" + gid, gid));
        acknowledged.add(new UserGroup("g" + gid, gid));
      }
      int leader = cluster.leader();
      cluster.stop(leader);
      assertTrue(cluster.leader() != leader);
      cluster.commit(TestCluster.putUserGroup("round", round));
      cluster.start(leader);
      assertTrue(cluster.awaitConvergence().containsAll(acknowledged));
    }
  }

  @Test
  void retryReturnsOriginalOutcomeAfterFailover() throws Exception {
    Command session =
        state -> {
          state.put(new Session(1, "user/alice", 1, 0, false));
          return Outcome.done();
        };
    cluster.commit(new Submission(Caller.SERVICE, Optional.empty(), session));
    Submission request =
        new Submission(
            new Caller("user/alice", 1000, 1000, List.of(), false),
            Optional.of(new RequestKey(1, 1, 1, 0)),
            MetadataFixture.fileChange(state -> Outcome.done(state.add(Counter.Kind.UID, 0, 1))));
    Committed first = cluster.commit(request);
    cluster.stop(cluster.leader());
    Committed repeated = cluster.commit(request);
    assertEquals(first.outcome(), repeated.outcome());
    assertEquals(Outcome.done(1L), repeated.outcome());
    assertTrue(cluster.awaitConvergence().contains(new Counter(Counter.Kind.UID, 0, 1)));
  }

  @Test
  void stateSurvivesFullRestart() throws Exception {
    for (int i = 0; i < 50; i++) {
      cluster.commit(TestCluster.putUserGroup("g" + i, i));
    }
    List<Row> before = cluster.awaitConvergence();
    for (int i = 0; i < 3; i++) {
      cluster.stop(i);
    }
    for (int i = 0; i < 3; i++) {
      cluster.start(i);
    }
    assertEquals(before, cluster.awaitConvergence());
    cluster.commit(TestCluster.putUserGroup("more", 1));
    assertEquals(51, cluster.awaitConvergence().size());
  }

  @Test
  void wipedFollowerRecoversFromSnapshot() throws Exception {
    int leader = cluster.leader();
    int follower = TestCluster.others(leader).get(0);
    for (int i = 0; i < 200; i++) {
      cluster.commit(TestCluster.putUserGroup("g" + i, i));
    }
    cluster.stop(follower);
    cluster.wipe(follower);
    // JRaft truncates the log only up to the previous snapshot, so take two.
    for (int round = 0; round < 2; round++) {
      cluster.commit(TestCluster.putUserGroup("round", round));
      assertTrue(cluster.replica(cluster.leader()).snapshot().get(60, TimeUnit.SECONDS));
    }
    for (int i = 0; i < 20; i++) {
      cluster.commit(TestCluster.putUserGroup("late" + i, i));
    }
    cluster.start(follower);
    assertEquals(221, cluster.awaitConvergence().size());
    assertTrue(
        directory.resolve("m" + (follower + 1)).resolve("state/rows-2").toFile().isDirectory(),
        "the state must come from a snapshot, not from log replay");
    cluster.stop(follower);
    cluster.start(follower);
    assertEquals(221, cluster.awaitConvergence().size());
  }

  @Test
  void isolatedLeaderCommitsNothingAndItsSuccessorDoes() throws Exception {
    cluster.commit(TestCluster.putUserGroup("g", 1));
    int old = cluster.leader();
    cluster.isolate(old, true);
    CompletableFuture<Committed> lost =
        cluster.replica(old).submit(TestCluster.putUserGroup("g", 2));
    int successor = cluster.leader(TestCluster.others(old));
    cluster.replica(successor).submit(TestCluster.putUserGroup("g", 3)).get(60, TimeUnit.SECONDS);
    assertTrue(cluster.replica(old).leasedView().isEmpty(), "the old leader's lease has expired");
    CompletableFuture<View> stale = cluster.replica(old).linearizableView();
    assertEquals(ErrorCode.RETRY, assertRefused(lost).code());
    assertEquals(ErrorCode.RETRY, assertRefused(stale).code());
    await().atMost(TestCluster.TIMEOUT).until(() -> !cluster.replica(old).isLeader());
    assertEquals(
        ErrorCode.NOT_LEADER,
        assertRefused(cluster.replica(old).submit(TestCluster.putUserGroup("g", 4))).code());
    try (View view = cluster.replica(old).appliedView()) {
      assertEquals(1, view.get(UserGroup.key("g")).orElseThrow().gid());
    }
    cluster.isolate(old, false);
    cluster.commit(TestCluster.putUserGroup("h", 5));
    assertEquals(List.of(new UserGroup("g", 3), new UserGroup("h", 5)), cluster.awaitConvergence());
  }

  @Test
  void leaderReadsLocallyUnderLease() throws Exception {
    long index = cluster.commit(TestCluster.putUserGroup("g", 1)).index();
    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> {
          try (View view = cluster.replica(cluster.leader()).leasedView().orElseThrow()) {
            assertTrue(view.index() >= index);
            assertEquals(1, view.get(UserGroup.key("g")).orElseThrow().gid());
          }
        });
    assertTrue(cluster.replica(cluster.leader()).readCounts().lease() > 0);
    for (int follower : TestCluster.others(cluster.leader())) {
      assertTrue(cluster.replica(follower).leasedView().isEmpty(), "followers have no lease");
    }
    assertTrue(
        List.of(0, 1, 2).stream().anyMatch(i -> cluster.replica(i).commitMetrics().commands() > 0));
  }

  /// P2: a stale read never exceeds the staleness that the caller allows.
  @Test
  void followerReadsLocallyWithinStalenessBound() throws Exception {
    cluster.commit(TestCluster.putUserGroup("g", 1));
    int follower = TestCluster.others(cluster.leader()).get(0);
    GroupReplica replica = cluster.replica(follower);
    assertTrue(
        replica.recentView(LONG).isEmpty(),
        "the follower has not yet confirmed its state with the leader");
    awaitView(replica).close();
    assertEquals(1, gid(replica.recentView(LONG).orElseThrow()));

    cluster.isolate(follower, true);
    cluster.commit(TestCluster.putUserGroup("g", 2));
    long changedNanos = System.nanoTime();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> System.nanoTime() - changedNanos > 2 * SHORT.toNanos());
    assertTrue(
        replica.recentView(SHORT).isEmpty(), "the isolated follower exceeds the staleness bound");
    assertEquals(1, gid(replica.recentView(LONG).orElseThrow()));
    assertTrue(replica.readCounts().stale() > 0);

    cluster.isolate(follower, false);
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> replica.recentView(LONG).map(GroupReplicaTest::gid).orElse(0) == 2);
  }

  private static int gid(View view) {
    try (view) {
      return view.get(UserGroup.key("g")).orElseThrow().gid();
    }
  }

  @Test
  void callbacksReportLeadershipAndProgress() throws Exception {
    List<String> events = Collections.synchronizedList(new ArrayList<>());
    for (int i = 0; i < 3; i++) {
      int server = i;
      cluster.replica(i).onLeading(term -> events.add("leading " + server));
      cluster.replica(i).onApplied(index -> events.add("applied " + server));
    }
    cluster.commit(TestCluster.putUserGroup("g", 1));
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> events.containsAll(List.of("applied 0", "applied 1", "applied 2")));
    int old = cluster.leader();
    cluster.isolate(old, true);
    int successor = cluster.leader(TestCluster.others(old));
    await().atMost(TestCluster.TIMEOUT).until(() -> events.contains("leading " + successor));
    assertNull(cluster.server(successor).fatal().get());
    assertFalse(cluster.replica(successor).term() <= 0);
  }

  @Test
  void corruptLogEntryIsFatalForLeader() throws Exception {
    int lagging = TestCluster.others(cluster.leader()).get(0);
    cluster.stop(lagging);
    cluster.commit(TestCluster.putUserGroup("corrupted", 1));
    for (int i = 0; i < 10; i++) {
      cluster.commit(TestCluster.putUserGroup("evicts the entry cache", i));
    }
    List<Integer> others = TestCluster.others(lagging);
    for (int server : others) { // either may be the leader
      corrupt(cluster.directory(server).resolve("log/segment-0.log"), "corrupted");
    }

    cluster.start(lagging);

    await().atMost(TestCluster.TIMEOUT).until(() -> others.stream().anyMatch(this::hasFailed));
  }

  /// The failure leaves JRaft in the leader state, and it keeps sending heartbeats.
  @Test
  void failedLeaderIsReplacedBeforeItHasShutDown() throws Exception {
    int lagging = TestCluster.others(cluster.leader()).get(0);
    cluster.stop(lagging);
    cluster.commit(TestCluster.putUserGroup("corrupted", 1));
    for (int i = 0; i < 10; i++) {
      cluster.commit(TestCluster.putUserGroup("evicts the entry cache", i));
    }
    int leader = cluster.leader(TestCluster.others(lagging));
    long committed = cluster.replica(leader).appliedIndex();
    corrupt(cluster.directory(leader).resolve("log/segment-0.log"), "corrupted");

    cluster.start(lagging);

    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> cluster.replica(lagging).appliedIndex() >= committed);
  }

  private static void corrupt(Path file, String text) throws IOException {
    int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      assertEquals(1, channel.write(ByteBuffer.allocate(1), offset));
    }
  }

  private boolean hasFailed(int server) {
    return String.valueOf(cluster.server(server).fatal().get()).contains("is corrupt")
        && !cluster.replica(server).isLeader();
  }

  private static RefusedException assertRefused(CompletableFuture<?> response) {
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> response.get(60, TimeUnit.SECONDS));
    assertTrue(failure.getCause() instanceof RefusedException, () -> "" + failure.getCause());
    return (RefusedException) failure.getCause();
  }
}
