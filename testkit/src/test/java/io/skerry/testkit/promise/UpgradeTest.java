package io.skerry.testkit.promise;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.skerry.client.ClientConfig;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.NamespaceSpec;
import io.skerry.client.Skerry;
import io.skerry.client.SkerryException;
import io.skerry.client.UpgradeStatus;
import io.skerry.client.transport.Channels;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.types.FormatLevel;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.CliRun;
import io.skerry.transport.security.RoleGate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers of two format levels work together; what the newer one brings waits for the last of
/// them, and then the older one is kept out.
@Tag("e2e")
class UpgradeTest {
  private static final Map<String, String> OLDER = Map.of("SKERRY_FORMAT_LEVEL", "1");
  private static final String CHUNKS = "skerry_storage_chunks_written_total ";
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path directory;

  @Test
  void theLevelRisesWithTheLastServerAndNeverFalls() throws Exception {
    ClusterSpec spec = new ClusterSpec(1, 0, 1, "256m").withProcesses();
    try (LocalCluster cluster =
            LocalCluster.start(spec, directory.resolve("cluster"), it -> it.environment(OLDER));
        Skerry admin = cluster.connect("admin")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      List<String> grant = List.of("namespace", "grant", "demo", "everybody", "reader");
      List<String> raise = List.of("upgrade", "--finalize");

      cluster.addStorageNode();
      cluster.awaitStorageNodesUp(1);
      upgrade(cluster, "m1");
      awaitLevels(admin, 1);
      assertRefused(cli.run(grant), "needs format level 2");
      assertRefused(cli.run(raise), "remove storage/s1");

      upgrade(cluster, "s1");
      awaitLevels(admin, FormatLevel.NEWEST);
      assertRefused(cli.run(grant), "needs format level 2");
      assertTrue(cli.run(List.of("upgrade")).out().contains("--finalize"));
      admin.cluster().createNamespace(NamespaceSpec.of("single").withCopies(1, 1));
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> chunksOfThreePlaces(cluster, admin) == 3);
      assertEquals(0, cli.run(raise).exitCode());
      assertEquals(0, cli.run(grant).exitCode());
      await().atMost(PATIENCE).until(() -> chunksOfThreePlaces(cluster, admin) == 1);
      assertNoVoteWithoutALevel(cluster);

      for (String name : List.of("s1", "m1")) {
        cluster.kill(name);
        cluster.server(name).environment(OLDER);
        ClusterNode.Ended ended = cluster.server(name).startRefused();
        assertTrue(ended.error().toString().contains("install a newer version"), ended::toString);
      }
    }
  }

  /// An older leader would take the bytes of a chunk that jumps for one run.
  private static int chunksOfThreePlaces(LocalCluster cluster, Skerry admin)
      throws SkerryException {
    String path = "/single/" + UUID.randomUUID();
    double before = StatusPages.metric(cluster, "s1", CHUNKS);
    try (FileEditor file = admin.files().edit(path, CreateOptions.defaults())) {
      for (long place = 1; place <= 3; place++) {
        file.write(place << 20, new byte[1], 0, 1);
      }
    }
    return (int) (StatusPages.metric(cluster, "s1", CHUNKS) - before);
  }

  /// Versions from before there were levels do not keep themselves out.
  private static void assertNoVoteWithoutALevel(LocalCluster cluster) throws SkerryException {
    List<String> servers = cluster.metadataServers();
    Path identity = cluster.server("m1").directory().resolve("conf/tls");
    var vote =
        ClusterServiceGrpc.getHealthMethod().toBuilder()
            .setFullMethodName(RoleGate.RAFT_SERVICE + "/RequestVote")
            .build();
    try (Channels channels = new Channels(ClientConfig.ofIdentity(identity, servers).tls())) {
      var call =
          channels
              .metadata(servers.getFirst())
              .channel()
              .newCall(vote, CallOptions.DEFAULT.withDeadlineAfter(PATIENCE));
      Exception refusal =
          assertThrows(
              StatusRuntimeException.class,
              () -> ClientCalls.blockingUnaryCall(call, HealthRequest.getDefaultInstance()));
      assertTrue(refusal.toString().contains("install a newer version"), refusal::toString);
    }
  }

  private static void upgrade(LocalCluster cluster, String name) {
    cluster.stop(name);
    cluster.server(name).environment(Map.of());
    cluster.restart(name);
  }

  private static void awaitLevels(Skerry admin, int ofStorage) {
    UpgradeStatus expected =
        new UpgradeStatus(1, Map.of("metadata/m1", FormatLevel.NEWEST, "storage/s1", ofStorage));
    await().atMost(PATIENCE).ignoreExceptions().until(admin.cluster()::upgrade, expected::equals);
  }

  private static void assertRefused(CliRun.Result result, String words) {
    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.err().contains(words), result::err);
  }
}
