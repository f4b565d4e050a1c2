package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.session.OpenSession;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests leadership changes over real sockets.
@Timeout(120)
final class LeadershipTransferTest {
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

  private void commit(Command command) {
    cluster.commit(new Submission(Caller.SERVICE, Optional.empty(), command));
  }

  @Test
  void p2DelegationsExpireBeforeTransferSoSuccessorDoesNotWait() {
    commit(new OpenSession(Caller.SERVICE, 0, /* delegations= */ true));
    // Retry if an unrelated election interferes.
    await().atMost(TestCluster.TIMEOUT.multipliedBy(3)).until(this::transfersWithoutWaiting);
  }

  private boolean transfersWithoutWaiting() {
    int first = cluster.leader();
    GroupReplica leader = cluster.replica(first);
    int second = TestCluster.others(first).getFirst();
    GroupReplica successor = cluster.replica(second);
    long waited = successor.delegations().counts().waited();
    long before = System.nanoTime();
    if (!leader.canDelegate()) {
      return false;
    }
    leader.leadership().transferTo(cluster.address(second)).join();
    assertTrue(System.nanoTime() - before >= DelegationTable.LEASE.toNanos());
    if (!awaitLeadership(successor)) {
      return false;
    }
    commit(state -> {
      state.put(new Extent(1, new InodeId(9), 0, ChunkId.of(7, 1, 1), 0, 1));
      return Outcome.done(0L);
    });
    return successor.isLeader() && successor.delegations().counts().waited() == waited;
  }

  private static boolean awaitLeadership(GroupReplica replica) {
    CompletableFuture<Boolean> elected = new CompletableFuture<>();
    replica.onLeading(term -> elected.complete(true));
    return elected.completeOnTimeout(false, 5, TimeUnit.SECONDS).join();
  }

  @Test
  void followerAwaitsNextLeaderUnlessPartitioned() {
    assertInstanceOf(ElectionTimers.class, NodeImpl.TIMER_FACTORY);
    int follower = TestCluster.others(cluster.leader()).getFirst();
    LeadershipTransfer leadership = cluster.replica(follower).leadership();
    await().atMost(TestCluster.TIMEOUT).until(() -> !leadership.isLeaderChangePending());

    await()
        .atMost(TestCluster.TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          boolean pending = leadership.isLeaderChangePending();
          cluster.isolate(follower, !hasLostLeaderContact(leadership));
          return pending;
        });

    cluster.isolate(follower, true);
    await().atMost(TestCluster.TIMEOUT).until(() -> hasLostLeaderContact(leadership));
    assertFalse(leadership.isLeaderChangePending());
    leadership.awaitLeader();
  }

  private static boolean hasLostLeaderContact(LeadershipTransfer leadership) {
    return leadership.timeSinceLeaderContact().toMillis() >= 2 * TestServer.ELECTION_MILLIS;
  }
}
