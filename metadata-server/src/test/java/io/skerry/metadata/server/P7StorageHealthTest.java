package io.skerry.metadata.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.HealthReply;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.ProblemInfo;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.WireHealthStatus;
import io.skerry.proto.rpc.WireRole;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.wire.HealthMessages;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P7: tests the health derived from the heartbeats of two storage nodes, with one replica per
/// chunk.
@Tag("e2e")
@Tag("long")
final class P7StorageHealthTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private LocalServers servers;
  private MutualTls admin;

  @BeforeEach
  void start() throws Exception {
    servers = new LocalServers(directory);
    servers.startAll();
    admin = servers.admin();
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void corruptIndexIsDegradedAndUnavailableGroupIsFailed() throws Exception {
    servers.onLeader(admin, P7StorageHealthTest::createNamespace);
    MutualTls s1 = join("s1");
    MutualTls s2 = join("s2");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          send(s1, heartbeat("s1").setCorruption("/one: bad checksum"));
          send(s2, heartbeat("s2"));
          HealthReply health = health();
          assertEquals(WireHealthStatus.HEALTH_STATUS_DEGRADED, health.getStatus());
          List<ProblemInfo> problems = health.getProblemsList();
          assertEquals(1, problems.size(), problems.toString());
          HealthProblem problem = HealthMessages.decode(problems.getFirst());
          assertEquals(ProblemCode.CHUNK_INDEX_CORRUPT, problem.code());
          assertEquals(Subject.storageNode("s1"), problem.subject());
          assertEquals("chunk index is corrupt: /one: bad checksum", problem.description());
          assertTrue(
              problem.operatorAction().startsWith("run skerry node drain s1"),
              problem.operatorAction());
        });

    send(s1, heartbeat("s1").setStopping(true));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          send(s2, heartbeat("s2"));
          assertEquals(
              WireHealthStatus.HEALTH_STATUS_FAILED,
              health().getStatus(),
              "even though s2 still accepts writes");
        });
  }

  private static int createNamespace(Channel channel) {
    return ClusterServiceGrpc.newBlockingStub(channel)
        .createNamespace(
            CreateNamespaceRequest.newBuilder()
                .setId(firstRequestId(channel))
                .setName("demo")
                .setOwner("admin")
                .putSettings("replicas", "1")
                .build())
        .getNamespace()
        .getId();
  }

  private MutualTls join(String name) throws Exception {
    CreateTokenRequest.Builder request =
        CreateTokenRequest.newBuilder().setRole(WireRole.ROLE_STORAGE).setName(name);
    return servers.join(
        servers.onLeader(
            admin,
            channel ->
                ClusterServiceGrpc.newBlockingStub(channel)
                    .createToken(request.setId(firstRequestId(channel)).build())
                    .getToken()));
  }

  /// Opens a session and returns its first request ID.
  private static RequestId firstRequestId(Channel channel) {
    long session =
        SessionServiceGrpc.newBlockingStub(channel)
            .openSession(OpenSessionRequest.getDefaultInstance())
            .getSession();
    return RequestId.newBuilder().setSession(session).setNumber(1).setAcknowledgedBelow(1).build();
  }

  private HeartbeatRequest.Builder heartbeat(String name) throws Exception {
    return HeartbeatRequest.newBuilder()
        .setFormatLevel(FormatLevel.NEWEST)
        .setCluster(servers.cluster())
        .setName(name)
        .setRole(WireRole.ROLE_STORAGE)
        .setSite("a")
        .setRack("r1")
        .setAddress(name + ":1")
        .setCapacityBytes(1L << 40)
        .setFreeBytes(1L << 39)
        .setClockMillis(System.currentTimeMillis());
  }

  private void send(MutualTls node, HeartbeatRequest.Builder heartbeat) throws IOException {
    servers.onLeader(
        node,
        channel ->
            StorageMembershipServiceGrpc.newBlockingStub(channel).heartbeat(heartbeat.build()));
  }

  private HealthReply health() throws IOException {
    return servers.onLeader(
        admin,
        channel ->
            ClusterServiceGrpc.newBlockingStub(channel).health(HealthRequest.getDefaultInstance()));
  }
}
