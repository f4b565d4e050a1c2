package io.skerry.metadata.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.state.View;
import io.skerry.metadata.store.MetadataStore;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that replicas start from a restored snapshot, elect a leader and commit new entries, and
/// that a server added later also receives the restored state.
@Timeout(120)
final class RestoredSnapshotTest {
  private static final String CLUSTER = "skerry-test";
  private static final long INCARNATION = 7;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<TestServer> servers = new ArrayList<>();

  @AfterEach
  void stopAll() throws InterruptedException {
    for (TestServer server : servers) {
      server.stop();
    }
  }

  private void restore(List<String> voters) throws Exception {
    UserGroup row = new UserGroup("restored", 41);
    EncodedChange change =
        new EncodedChange(row.key().table(), row.key().bytes(), RowCodec.encode(row), false);
    GroupIdentity identity = new GroupIdentity(CLUSTER, 1, INCARNATION);
    try (MetadataStore state = MetadataStore.open(directory.resolve("scratch"), identity)) {
      state.commit(1, List.of(change));
      state.commit(2, List.of());
      for (int i = 0; i < voters.size(); i++) {
        RestoredSnapshot.write(directory.resolve("m" + i), voters, state);
        // The startup check must pass even after a crash before the first election.
        RaftFiles.requireVote(directory.resolve("m" + i), /* fresh= */ false);
      }
    }
  }

  private Optional<GroupReplica> leader() {
    return servers.stream().map(TestServer::replica).filter(GroupReplica::isLeader).findFirst();
  }

  private static boolean hasUserGroup(GroupReplica replica, String name) {
    try (View view = replica.appliedView()) {
      return view.get(UserGroup.key(name)).isPresent();
    }
  }

  @Test
  void everyReplicaStartsWithRestoredState() throws Exception {
    TestPki pki = TestPki.shared(CLUSTER);
    List<String> addresses = new ArrayList<>();
    List<MutualTls> identities = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      addresses.add("127.0.0.1:" + TestPorts.next());
      identities.add(pki.identity(Role.METADATA, "m" + (i + 1)));
    }
    List<String> initialVoters = addresses.subList(0, 2);
    restore(initialVoters);
    for (int i = 0; i < 3; i++) {
      servers.add(
          TestServer.start(
              CLUSTER,
              identities.get(i),
              directory.resolve("m" + i),
              addresses.get(i),
              i < 2 ? initialVoters : List.of()));
    }
    await().atMost(TIMEOUT).until(() -> leader().isPresent());
    assertEquals(initialVoters, leader().orElseThrow().voters());
    commit("later", 42);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> {
          leader()
              .orElseThrow()
              .changeMembership(VoterChange.ADD_VOTER, addresses.get(2))
              .get(60, TimeUnit.SECONDS);
          return true;
        });
    for (TestServer server : servers) {
      await()
          .atMost(TIMEOUT)
          .until(() ->
              hasUserGroup(server.replica(), "restored")
                  && hasUserGroup(server.replica(), "later"));
    }
  }

  private void commit(String name, int gid) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                leader()
                    .orElseThrow()
                    .submit(TestCluster.putUserGroup(name, gid))
                    .get(5, TimeUnit.SECONDS),
            done -> true);
  }
}
