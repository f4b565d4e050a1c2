package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.Directories;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests membership changes on real replicas: a new voter catches up before it votes, a removed
/// voter stops serving reads, and a restart uses the persisted Raft configuration.
@Tag("e2e")
@Timeout(120)
final class VoterChangeTest {
  private static final String CLUSTER = "skerry-test";
  private static final String GROUP = "group-1-7"; // the Raft group ID of TestServer
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final List<MutualTls> identities = new ArrayList<>();
  private final List<Optional<TestServer>> servers = new ArrayList<>();

  @BeforeEach
  void prepareFourServers() throws Exception {
    TestPki pki = TestPki.shared(CLUSTER);
    for (int i = 0; i < 4; i++) {
      addresses.add("127.0.0.1:" + TestPorts.next());
      identities.add(pki.identity(Role.METADATA, "m" + (i + 1)));
      servers.add(Optional.empty());
    }
  }

  private void startTwo() throws Exception {
    start(0, addresses.subList(0, 2));
    start(1, addresses.subList(0, 2));
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    for (int i = 0; i < servers.size(); i++) {
      stop(i);
    }
  }

  private void start(int server, List<String> voters) throws Exception {
    servers.set(
        server,
        Optional.of(
            TestServer.start(
                CLUSTER,
                identities.get(server),
                directory.resolve("m" + server),
                addresses.get(server),
                voters)));
  }

  private void stop(int server) throws InterruptedException {
    if (servers.get(server).isPresent()) {
      servers.get(server).get().stop();
      servers.set(server, Optional.empty());
    }
  }

  private GroupReplica replica(int server) {
    return servers.get(server).orElseThrow().replica();
  }

  private int leader(Integer... among) {
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () ->
                List.of(among).stream()
                    .filter(i -> servers.get(i).isPresent() && replica(i).isLeader())
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /// Commits through the current leader, retrying until the timeout.
  private void commit(String name, int gid, Integer... among) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                replica(leader(among))
                    .submit(TestCluster.putUserGroup(name, gid))
                    .get(5, TimeUnit.SECONDS),
            done -> true);
  }

  private void changeVoter(boolean add, int server, Integer... among) {
    String address = addresses.get(server);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> {
          GroupReplica leader = replica(leader(among));
          if (leader.voters().contains(address) != add) {
            CompletableFuture<Void> done =
                leader.changeMembership(
                    add ? VoterChange.ADD_VOTER : VoterChange.REMOVE_VOTER, address);
            done.get(60, TimeUnit.SECONDS);
          }
          return leader.voters().contains(address) == add;
        });
  }

  private boolean hasUserGroup(int server, String name) {
    try (View view = replica(server).appliedView()) {
      return view.get(UserGroup.key(name)).isPresent();
    }
  }

  @Test
  void replacingAllVotersLosesNoData() throws Exception {
    startTwo();
    commit("before", 1, 0, 1);
    start(2, List.of());
    assertEquals(List.of(), replica(2).voters());
    assertFalse(replica(2).isLeader());
    changeVoter(true, 2, 0, 1);
    await().atMost(TIMEOUT).until(() -> hasUserGroup(2, "before"));
    commit("three", 2, 0, 1, 2);

    replaceTheLeader();
    commit("replaced", 3, 2, 3);
    for (int server : List.of(2, 3)) {
      await()
          .atMost(TIMEOUT)
          .until(() -> hasUserGroup(server, "before") && hasUserGroup(server, "replaced"));
      assertEquals(2, replica(server).voters().size());
    }
    assertVotersSurviveRestart();
  }

  /// Adds the fourth server, then removes both initial voters, transferring leadership first.
  private void replaceTheLeader() throws Exception {
    start(3, List.of());
    changeVoter(true, 3, 0, 1, 2);
    int first = leader(0, 1, 2, 3);
    for (int initialVoter : List.of(0, 1)) {
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            if (replica(initialVoter).isLeader()) {
              var _ = replica(initialVoter).leadership().transferTo(addresses.get(2));
            }
            return !replica(initialVoter).isLeader();
          });
      changeVoter(false, initialVoter, 0, 1, 2, 3);
      assertRejectsReads(initialVoter);
      if (initialVoter != first) {
        stop(initialVoter);
      }
    }
    stop(0);
    stop(1);
  }

  /// Asserts that a removed voter serves neither lease reads nor linearizable reads.
  private void assertRejectsReads(int initialVoter) {
    GroupReplica removed = replica(initialVoter);
    assertTrue(removed.leasedView().isEmpty());
    assertThrows(
        ExecutionException.class,
        () -> removed.linearizableView().get(60, TimeUnit.SECONDS).close());
  }

  private void assertVotersSurviveRestart() throws Exception {
    stop(2);
    stop(3);
    start(2, List.of());
    start(3, List.of());
    commit("after", 4, 2, 3);
    assertEquals(
        List.of(addresses.get(2), addresses.get(3)).stream().sorted().toList(),
        replica(leader(2, 3)).voters().stream().sorted().toList());
    assertTrue(hasUserGroup(leader(2, 3), "three"));
  }

  @Test
  void addingUnreachableVoterFailsWithoutBlockingWrites() throws Exception {
    startTwo();
    commit("before", 1, 0, 1);
    GroupReplica leader = replica(leader(0, 1));
    CompletableFuture<Void> added =
        leader.changeMembership(VoterChange.ADD_VOTER, addresses.get(3));
    commit("meanwhile", 2, 0, 1);
    ExecutionException failure =
        assertThrows(ExecutionException.class, () -> added.get(60, TimeUnit.SECONDS));
    assertTrue(failure.getCause() instanceof RefusedException);
    assertEquals(2, leader.voters().size());
    CompletableFuture<Void> none =
        leader.changeMembership(VoterChange.REMOVE_VOTER, addresses.get(3));
    assertThrows(ExecutionException.class, () -> none.get(60, TimeUnit.SECONDS));
    commit("after", 3, 0, 1);
  }

  @Test
  void lastVoterContinuesAlone() throws Exception {
    startTwo();
    commit("before", 1, 0, 1);
    int leader = leader(0, 1);
    int other = 1 - leader;
    changeVoter(false, other, leader);
    stop(other);
    commit("alone", 2, leader);
    assertEquals(List.of(addresses.get(leader)), replica(leader).voters());
    try (View view = replica(leader).linearizableView().get(5, TimeUnit.SECONDS)) {
      assertTrue(view.get(UserGroup.key("alone")).isPresent());
    }
    stop(leader);
    start(leader, addresses.subList(0, 2));
    commit("again", 3, leader);
  }

  @Test
  void p1WipedSoleInitialVoterRejoinsWithoutElectingItself() throws Exception {
    start(0, addresses.subList(0, 1));
    for (int server : List.of(1, 2)) {
      start(server, List.of());
      changeVoter(true, server, 0, 1);
    }
    await().atMost(TIMEOUT).until(() -> replica(2).latestVoters().size() == 3);
    stop(0);
    commit("acknowledged", 1, 1, 2);
    Directories.delete(directory.resolve("m0"));
    isolateInitialVoter(true);
    start(0, List.of());

    long term = replica(leader(1, 2)).term();
    assertTrue(deliverFirstEntry(term));
    assertEquals(addresses.subList(0, 1), replica(0).voters());
    assertInitialVoterIsNotLeader("after losing contact with the leader");
    assertTrue(
        deliverFirstEntry(term),
        "the initial voter started a new term, which would depose the leader");
    stop(0);
    start(0, List.of());
    assertInitialVoterIsNotLeader("after a restart");

    isolateInitialVoter(false);
    await().atMost(TIMEOUT).until(() -> hasUserGroup(0, "acknowledged"));
    stop(1);
    commit("with its vote", 2, 0, 2);
  }

  private void isolateInitialVoter(boolean isolated) {
    for (int other : List.of(1, 2)) {
      servers.get(other).orElseThrow().transport().block(addresses.get(0), isolated);
    }
  }

  private void assertInitialVoterIsNotLeader(String when) {
    await("the initial voter does not become leader " + when)
        .during(Duration.ofMillis(3 * TestServer.ELECTION_MILLIS))
        .atMost(TIMEOUT)
        .until(() -> !replica(0).isLeader());
  }

  /// Delivers only the first log entry, which lists the initial voter as the sole member, as if the
  /// link failed after it. Returns whether the entry was accepted.
  private boolean deliverFirstEntry(long term) throws Exception {
    String initialVoter = addresses.get(0);
    AppendEntriesRequest request =
        AppendEntriesRequest.newBuilder()
            .setGroupId(GROUP)
            .setServerId(addresses.get(leader(1, 2)))
            .setPeerId(initialVoter)
            .setTerm(term)
            .setPrevLogIndex(0)
            .setPrevLogTerm(0)
            .setCommittedIndex(1)
            .addEntries(
                EntryMeta.newBuilder()
                    .setTerm(1)
                    .setType(EntryType.ENTRY_TYPE_CONFIGURATION)
                    .addPeers(initialVoter))
            .build();
    CompletableFuture<Message> result = new CompletableFuture<>();
    RpcRequestClosure done =
        new RpcRequestClosure(null) {
          @Override
          public void sendResponse(Message response) {
            result.complete(response);
          }
        };
    RaftServerService node = (RaftServerService) node(0);
    Optional.ofNullable(node.handleAppendEntriesRequest(request, done)).ifPresent(result::complete);
    return result.get(60, TimeUnit.SECONDS) instanceof AppendEntriesResponse it && it.getSuccess();
  }

  /// A learner replicates all rows and serves linearizable reads, but counts towards the quorum
  /// only after promotion.
  @Test
  void learnerReplicatesAndCanBePromoted() throws Exception {
    startTwo();
    commit("before", 1, 0, 1);
    start(2, List.of());
    changeMembers(VoterChange.ADD_LEARNER, 2);
    await().atMost(TIMEOUT).until(() -> hasUserGroup(2, "before"));
    await().atMost(TIMEOUT).until(() -> replica(2).learners().contains(addresses.get(2)));
    assertEquals(2, replica(leader(0, 1)).voters().size());
    commit("learned", 2, 0, 1);
    try (View view = replica(2).linearizableView().get(60, TimeUnit.SECONDS)) {
      assertTrue(view.get(UserGroup.key("learned")).isPresent());
    }

    stop(2);
    commit("without", 3, 0, 1);
    start(2, List.of());
    await().atMost(TIMEOUT).until(() -> hasUserGroup(2, "without"));

    changeMembers(VoterChange.REMOVE_LEARNER, 2);
    changeMembers(VoterChange.ADD_VOTER, 2);
    int leader = leader(0, 1);
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1)) // it cannot request votes right after startup
        .until(() -> {
          // After a premature attempt, the other initial voter may be the leader.
          for (GroupReplica initialVoter : List.of(replica(0), replica(1))) {
            if (initialVoter.isLeader()) {
              var _ = initialVoter.leadership().transferTo(addresses.get(2));
            }
          }
          return replica(2).isLeader();
        });
    stop(leader);
    commit("after", 4, 1 - leader, 2);
  }

  /// JRaft starts replicating to a new voter before it starts waiting for it to catch up. This
  /// reproduces the race in which the last response arrives between those steps in an idle group.
  @Test
  void alreadyCaughtUpVoterIsAddedToIdleGroup() throws Exception {
    startTwo();
    commit("before", 1, 0, 1);
    start(2, List.of());
    Node leader = node(leader(0, 1));
    Field field = NodeImpl.class.getDeclaredField("replicatorGroup");
    field.setAccessible(true);
    ReplicatorGroup replicators = (ReplicatorGroup) field.get(leader);
    await()
        .atMost(TIMEOUT)
        .until(() -> replicators.addReplicator(NodeTuning.peer(addresses.get(2))));
    await().atMost(TIMEOUT).until(() -> hasUserGroup(2, "before"));

    changeVoter(true, 2, 0, 1, 2);
    assertEquals(3, replica(leader(0, 1, 2)).voters().size());
  }

  private Node node(int server) {
    return NodeManager.getInstance().get(GROUP, NodeTuning.peer(addresses.get(server)));
  }

  private void changeMembers(VoterChange change, int server) throws Exception {
    replica(leader(0, 1)).changeMembership(change, addresses.get(server)).get(60, TimeUnit.SECONDS);
  }
}
