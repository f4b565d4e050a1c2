package io.skerry.metadata.rpc.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.Bootstrap;
import io.skerry.metadata.command.cluster.PauseJob;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.GroupSettings;
import io.skerry.metadata.raft.TestPki;
import io.skerry.metadata.raft.TestPorts;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.load.NamespaceLoad;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.KeyStoreText;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P6: tests the delete tasks for a node that stores a surplus replica and a replica of a dead
/// chunk.
final class P6NodeTaskMessagesTest {
  private static final String CLUSTER = "skerry-test";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long SURPLUS = 1;
  private static final long DEAD = 2;

  /// Not a member of placement group 1.
  private static final int NODE = 4;

  private final InstantSource clock = InstantSource.system();
  @TempDir private Path directory;

  @Test
  void surplusReplicasAreRetainedWhileAntiEntropyIsPaused() throws Exception {
    String self = "127.0.0.1:" + TestPorts.next();
    try (RaftTransport transport =
            new RaftTransport(TestPki.shared(CLUSTER).identity(Role.METADATA, "m1"), self, 6);
        LocalGroups groups = new LocalGroups(startLeader(0, transport, self), () -> 1, TIMEOUT)) {
      groups.openUpTo(1, groupId -> startLeader(groupId, transport, self));
      GroupReplica data = groups.data().getFirst();
      RootGroupCache rows = new RootGroupCache(groups.root(), clock);
      commit(
          groups.root(), new Bootstrap("test", 7, FormatLevel.NEWEST, 1, List.of(), "admin", ""));
      commit(data, MetadataFixture.clusterMapImport(1));
      commit(data, P6NodeTaskMessagesTest::addGarbage);
      try (AntiEntropyGroups antiEntropy = new AntiEntropyGroups(groups, rows, clock)) {
        assertEquals(
            List.of(SURPLUS, DEAD), deletes(taskMessages(groups, rows, antiEntropy), data));

        commit(
            groups.root(),
            new PauseJob(MetadataFixture.ADMIN, Job.ANTI_ENTROPY, TIMEOUT, clock.millis()));

        assertEquals(List.of(DEAD), deletes(taskMessages(groups, rows, antiEntropy), data));
      }
    }
  }

  private static Outcome addGarbage(Overlay state) {
    state.put(new Chunk(chunk(SURPLUS), MetadataFixture.NAMESPACE, 1, 1, 1, 9, 0, 9));
    state.put(new Garbage(chunk(SURPLUS), 1, 0, List.of(NODE)));
    state.put(new Garbage(chunk(DEAD), 1, 0, List.of(NODE)));
    return Outcome.done();
  }

  private static ChunkId chunk(long counter) {
    return ChunkId.of(MetadataFixture.INCARNATION, 1, counter);
  }

  private NodeTaskMessages taskMessages(
      LocalGroups groups, RootGroupCache rows, AntiEntropyGroups antiEntropy) {
    KeyStore master = new KeyStore(new KeyStoreText(List.of(new KeyStoreText.Local(new byte[32]))));
    var leases = SessionLeases.of(groups, Duration.ofSeconds(20), Duration.ZERO);
    GroupCalls calls = new GroupCalls(_ -> Runnable::run, _ -> Runnable::run, leases);
    return new NodeTaskMessages(
        new RequestResolver(groups, rows, new ImportedNamespaces(), new NamespaceLoad()),
        new Mutations(calls, leases, clock),
        new CapabilityIssuer(new KeyRing(master), clock, MetadataFixture.INCARNATION, 60_000),
        CLUSTER,
        antiEntropy);
  }

  private static List<Long> deletes(NodeTaskMessages messages, GroupReplica data) {
    try (View view = data.appliedView()) {
      Node node = view.get(Node.key(NODE)).orElseThrow();
      return messages
          .buildReply(view, data, node, GroupHeartbeatRequest.getDefaultInstance())
          .getDeleteList()
          .stream()
          .map(it -> it.getChunk().getLow())
          .toList();
    }
  }

  private GroupReplica startLeader(int group, RaftTransport transport, String self) {
    Path dir = directory.resolve("group-" + group);
    GroupSettings settings =
        new GroupSettings(group, CLUSTER, 7, dir, self, List.of(self), 300, failure -> {})
            .withReserve(0);
    GroupReplica replica = GroupReplica.start(settings, transport);
    await().atMost(TIMEOUT).until(replica::isLeader);
    return replica;
  }

  private static void commit(GroupReplica replica, Command command) throws Exception {
    Submission submission = new Submission(Caller.SERVICE, Optional.empty(), command);
    assertInstanceOf(
        Outcome.Done.class, replica.submit(submission).get(60, TimeUnit.SECONDS).outcome());
  }
}
