package io.skerry.metadata.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.rpc.OpenSessionRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.proto.rpc.TaskServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.HealthMessages;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: an administrator can revoke every server certificate, regardless of how its holder behaves.
@Tag("e2e")
@Tag("long")
final class P5ServerCertificatesTest {
  @TempDir static Path directory;

  private static LocalServers servers;
  private static CertificateAuthority ca;

  @BeforeAll
  static void start() throws Exception {
    servers = new LocalServers(directory);
    List<Secret> secrets =
        BootstrapMaterial.read(directory.resolve("m1/conf/bootstrap.bin")).secrets();
    ca =
        new KeyRing(KeyStore.open(directory.resolve("keys/master.key")))
            .ca(secret(secrets, Secret.Kind.CA_KEY), secret(secrets, Secret.Kind.CA_CERTIFICATE));
    servers.startAll();
    MutualTls newcomer = issue(Role.METADATA, "m9", 0);
    await("the initial metadata servers are recorded")
        .atMost(LocalServers.TIMEOUT)
        .until(() -> !heartbeat(newcomer, "a").getKeyCheck().isEmpty());
  }

  private static Secret secret(List<Secret> secrets, Secret.Kind kind) {
    return secrets.stream().filter(secret -> secret.kind() == kind).findFirst().orElseThrow();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @Test
  void workerCannotClaimTasksBeforeRegistering() throws Exception {
    MutualTls worker = servers.join(token(Role.WORKER, "w1", "a"));

    assertFalse(canClaimTasks(worker));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> neverStarted().contains(Subject.server(Role.WORKER, "w1")));

    heartbeat(worker, "a");
    assertTrue(canClaimTasks(worker));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !neverStarted().contains(Subject.server(Role.WORKER, "w1")));
  }

  @Test
  void unregisteredServerCanBeRevoked() throws Exception {
    MutualTls worker = servers.join(token(Role.WORKER, "w2", "a"));
    MutualTls metadata = servers.join(token(Role.METADATA, "m4", "a"));
    String unused = token(Role.STORAGE, "s1", "a");

    assertEquals(NodeRevocation.REMOVED, revoke("w2"));
    assertEquals(NodeRevocation.REMOVED, revoke("m4"));
    assertEquals(NodeRevocation.TOKENS_ONLY, revoke("s1"));

    assertRefused(ErrorCode.NODE_REMOVED, () -> heartbeat(worker, "a"));
    assertTrue(heartbeat(metadata, "a").getRemoved());
    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token(Role.METADATA, "w2", "a"));
    assertRefused(ErrorCode.TOKEN_REFUSED, () -> servers.join(unused));
    assertTrue(heartbeat(servers.join(token(Role.STORAGE, "s1", "a")), "a").getNode() > 0);
    assertRefused(ErrorCode.NOT_FOUND, () -> revoke("typo"));
  }

  @Test
  void nameCannotBeReusedForAnotherRole() throws Exception {
    var _ = servers.join(token(Role.METADATA, "x1", "a"));
    heartbeat(servers.join(token(Role.WORKER, "x2", "a")), "a");

    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token(Role.STORAGE, "x1", "a"));
    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token(Role.STORAGE, "x2", "a"));
  }

  @Test
  void reusedTokenErrorExplainsRevocation() throws Exception {
    String stolen = token(Role.WORKER, "w5", "a");
    var _ = servers.join(stolen);

    Exception refused = assertThrows(StatusRuntimeException.class, () -> servers.join(stolen));

    assertTrue(refused.toString().contains("skerry node revoke w5"), refused::toString);
    assertFalse(
        token(Role.WORKER, "w5", "a").isEmpty(),
        "a new token is allowed because the join may have failed");
  }

  @Test
  void revokingMetadataServerOnlyRevokesUnusedTokens() throws Exception {
    String unused = token(Role.METADATA, "m1", "a");

    assertEquals(NodeRevocation.TOKENS_ONLY, revoke("m1"));

    assertRefused(ErrorCode.TOKEN_REFUSED, () -> servers.join(unused));
    assertRefused(ErrorCode.NOT_PERMITTED, () -> revoke("m1"));
  }

  @Test
  void storageNodeSiteMustMatchToken() throws Exception {
    MutualTls node = servers.join(token(Role.STORAGE, "s2", "b"));

    assertRefused(ErrorCode.ROLE_REFUSED, () -> heartbeat(node, "a"));

    assertTrue(heartbeat(node, "b").getNode() > 0);
  }

  @Test
  void onlyOldCertificatesOfRegisteredServersAreRenewed() throws Exception {
    assertEquals("", heartbeat(issue(Role.WORKER, "w3", 200), "a").getCertificateChain());
    assertEquals("", heartbeat(issue(Role.METADATA, "m5", 300), "a").getCertificateChain());
  }

  @Test
  void renewalDoesNotEscapePendingRevocation() throws Exception {
    long revokedAtMillis = System.currentTimeMillis() - Duration.ofMinutes(1).toMillis();

    String next = heartbeat(issue(Role.WORKER, "w4", 300), "a").getCertificateChain();

    Instant since = Pem.certificates(next).getFirst().getNotBefore().toInstant();
    assertTrue(Revocations.predatesRevocation(since, revokedAtMillis));
  }

  private static MutualTls issue(Role role, String name, int daysAgo) throws Exception {
    KeyPair pair = CertificateAuthority.newKeyPair();
    X509Certificate certificate =
        ca.issue(
            new PeerIdentity(servers.cluster(), role, name),
            pair.getPublic(),
            List.of(),
            Instant.now().minus(Duration.ofDays(daysAgo)));
    return new MutualTls(pair.getPrivate(), List.of(certificate), ca.certificate());
  }

  /// Sends a heartbeat that also requests certificate renewal.
  private static HeartbeatReply heartbeat(MutualTls server, String site) throws Exception {
    X509Certificate certificate = server.chain().getFirst();
    PeerIdentity identity = PeerIdentity.of(certificate).orElseThrow();
    HeartbeatRequest request =
        HeartbeatRequest.newBuilder()
            .setFormatLevel(FormatLevel.NEWEST)
            .setCluster(identity.cluster())
            .setName(identity.name())
            .setRole(WireEnum.ROLE.encode(identity.role()))
            .setSite(site)
            .setRack("r1")
            .setAddress("127.0.0.1:1")
            .setCertificate(Pem.encode("CERTIFICATE", certificate.getEncoded()))
            .build();
    return servers.onLeader(
        server, it -> StorageMembershipServiceGrpc.newBlockingStub(it).heartbeat(request));
  }

  private static boolean canClaimTasks(MutualTls worker) throws IOException {
    ClaimTaskRequest request = ClaimTaskRequest.newBuilder().setGroup(1).build();
    return servers.onLeader(
        worker,
        channel -> {
          try {
            return TaskServiceGrpc.newBlockingStub(channel).claimTask(request).getNextPollMillis()
                > 0;
          } catch (StatusRuntimeException e) {
            if (String.valueOf(e.getMessage()).contains("has not registered")) {
              return false;
            }
            throw e;
          }
        });
  }

  private static List<Subject> neverStarted() throws Exception {
    HealthRequest request = HealthRequest.getDefaultInstance();
    return servers
        .onLeader(servers.admin(), it -> ClusterServiceGrpc.newBlockingStub(it).health(request))
        .getActivitiesList()
        .stream()
        .map(HealthMessages::decode)
        .filter(it -> it.code() == NoticeCode.SERVER_NEVER_STARTED)
        .map(HealthNotice::subject)
        .toList();
  }

  private static String token(Role role, String name, String site) throws Exception {
    CreateTokenRequest request =
        CreateTokenRequest.newBuilder()
            .setId(id())
            .setRole(WireEnum.ROLE.encode(role))
            .setName(name)
            .setSite(site)
            .build();
    return servers
        .onLeader(
            servers.admin(), it -> ClusterServiceGrpc.newBlockingStub(it).createToken(request))
        .getToken();
  }

  /// Revokes a server and returns its new admin state.
  private static NodeRevocation revoke(String name) throws Exception {
    NodeRequest request = NodeRequest.newBuilder().setId(id()).setName(name).build();
    return WireEnum.REVOCATION.decode(
        servers
            .onLeader(
                servers.admin(), it -> ClusterServiceGrpc.newBlockingStub(it).revokeNode(request))
            .getRevocation());
  }

  private static RequestId id() throws Exception {
    OpenSessionRequest request = OpenSessionRequest.getDefaultInstance();
    long session =
        servers
            .onLeader(
                servers.admin(), it -> SessionServiceGrpc.newBlockingStub(it).openSession(request))
            .getSession();
    return RequestId.newBuilder().setSession(session).setNumber(1).setAcknowledgedBelow(1).build();
  }

  private static void assertRefused(ErrorCode expected, Executable call) {
    StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
    assertEquals(expected, LocalServers.code(refused), refused.getMessage());
  }
}
