package io.skerry.testkit.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.skerry.client.Skerry;
import io.skerry.client.admin.UpgradeStatus;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Release;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.auth.AuthorizationInterceptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A rolling upgrade to a synthetic format level: finalization waits for the last server, and
/// servers without that level are refused afterwards.
@Tag("e2e")
class UpgradeTest {
  private static final Map<String, String> NEWER = Map.of(FormatLevel.SYNTHETIC_VARIABLE, "true");
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir Path directory;

  @Test
  void finalizeRequiresAllServersAndPreventsDowngrade() throws Exception {
    ClusterSpec spec = new ClusterSpec(1, 0, 1, "256m").withProcesses();
    try (LocalCluster cluster = LocalCluster.start(spec, directory.resolve("cluster"));
        Skerry admin = cluster.connect("admin")) {
      CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
      List<String> finalizeCommand = List.of("upgrade", "--finalize");

      cluster.addStorageNode();
      cluster.awaitStorageNodesUp(1);
      upgrade(cluster, "m1");
      awaitLevels(admin, FormatLevel.NEWEST);
      assertRefused(cli.run(finalizeCommand), "remove storage/s1");

      upgrade(cluster, "s1");
      awaitLevels(admin, FormatLevel.SYNTHETIC);
      assertTrue(cli.run(List.of("upgrade")).out().contains("--finalize"));
      assertVoteRequiresFormatHeader(cluster);
      assertEquals(0, cli.run(finalizeCommand).exitCode());
      assertEquals(FormatLevel.SYNTHETIC, admin.cluster().upgradeStatus().formatLevel());

      for (String name : List.of("s1", "m1")) {
        cluster.kill(name);
        cluster.server(name).setEnvironment(Map.of());
        ClusterNode.ExitResult exit = cluster.server(name).startExpectingFailure();
        assertTrue(exit.stderr().toString().contains("install a newer version"), exit::toString);
      }
    }
  }

  /// A server that reports no level is below every level.
  private static void assertVoteRequiresFormatHeader(LocalCluster cluster) throws SkerryException {
    List<String> servers = cluster.metadataServers();
    Path identity = cluster.server("m1").directory().resolve("conf/tls");
    var vote =
        ClusterServiceGrpc.getHealthMethod().toBuilder()
            .setFullMethodName(AuthorizationInterceptor.RAFT_SERVICE + "/RequestVote")
            .build();
    try (ChannelPool channels = new ChannelPool(ClientConfig.ofIdentity(identity, servers).tls())) {
      var call =
          channels
              .metadata(servers.getFirst())
              .channel()
              .newCall(vote, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT));
      Exception refusal =
          assertThrows(
              StatusRuntimeException.class,
              () -> ClientCalls.blockingUnaryCall(call, HealthRequest.getDefaultInstance()));
      assertTrue(refusal.toString().contains("install a newer version"), refusal::toString);
    }
  }

  private static void upgrade(LocalCluster cluster, String name) {
    cluster.stop(name);
    cluster.server(name).setEnvironment(NEWER);
    cluster.restart(name);
  }

  private static void awaitLevels(Skerry admin, int storageLevel) {
    UpgradeStatus expected =
        new UpgradeStatus(
            FormatLevel.NEWEST,
            Map.of("metadata/m1", FormatLevel.SYNTHETIC, "storage/s1", storageLevel),
            Map.of("metadata/m1", Release.version(), "storage/s1", Release.version()));
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(admin.cluster()::upgradeStatus, expected::equals);
  }

  private static void assertRefused(CliRun.Result result, String expected) {
    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.err().contains(expected), result::err);
  }
}
