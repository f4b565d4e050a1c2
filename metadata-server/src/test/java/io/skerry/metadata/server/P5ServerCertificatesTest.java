package io.skerry.metadata.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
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
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.Revocations;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: no certificate of a server is out of an administrator's reach, whatever its holder does or
/// leaves undone.
final class P5ServerCertificatesTest {
  @TempDir static Path directory;

  private static LocalServers servers;
  private static CertificateAuthority authority;

  @BeforeAll
  static void start() throws Exception {
    servers = new LocalServers(directory);
    List<Secret> secrets =
        BootstrapMaterial.read(directory.resolve("m1/conf/bootstrap.bin")).secrets();
    authority =
        new KeyRing(KeyStore.open(directory.resolve("keys/master.key")))
            .ca(secret(secrets, Secret.Kind.CA_KEY), secret(secrets, Secret.Kind.CA_CERTIFICATE));
    servers.startAll();
    MutualTls newcomer = issued(Role.METADATA, "m9", 0);
    await("the founders are written down")
        .atMost(LocalServers.TIMEOUT)
        .until(() -> !beat(newcomer, "a").getKeyCheck().isEmpty());
  }

  private static Secret secret(List<Secret> secrets, Secret.Kind kind) {
    return secrets.stream().filter(secret -> secret.kind() == kind).findFirst().orElseThrow();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @Test
  void aWorkerGetsNoTaskBeforeItIsListed() throws Exception {
    MutualTls worker = servers.join(token("worker", "w1", "a"));

    assertFalse(mayAskForTasks(worker));
    await().until(() -> activities().contains("worker w1"));

    beat(worker, "a");
    assertTrue(mayAskForTasks(worker));
    await().until(() -> !activities().contains("worker w1"));
  }

  @Test
  void whoHasNeverReportedIsRevoked() throws Exception {
    MutualTls worker = servers.join(token("worker", "w2", "a"));
    MutualTls metadata = servers.join(token("metadata", "m4", "a"));
    String unused = token("storage", "s1", "a");

    assertEquals("removed", revoke("w2"));
    assertEquals("removed", revoke("m4"));
    assertEquals("", revoke("s1"));

    assertRefused(ErrorCode.ROLE_REFUSED, () -> beat(worker, "a"));
    assertTrue(beat(metadata, "a").getRemoved());
    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token("metadata", "w2", "a"));
    assertRefused(ErrorCode.TOKEN_REFUSED, () -> servers.join(unused));
    assertTrue(beat(servers.join(token("storage", "s1", "a")), "a").getNode() > 0);
    assertRefused(ErrorCode.NOT_FOUND, () -> revoke("typo"));
  }

  @Test
  void aNameHasOneRole() throws Exception {
    var _ = servers.join(token("metadata", "x1", "a"));
    beat(servers.join(token("worker", "x2", "a")), "a");

    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token("storage", "x1", "a"));
    assertRefused(ErrorCode.ALREADY_EXISTS, () -> token("storage", "x2", "a"));
  }

  @Test
  void whoFindsHisTokenUsedIsToldHowToShutTheThiefOut() throws Exception {
    String stolen = token("worker", "w5", "a");
    var _ = servers.join(stolen);

    Exception refused = assertThrows(StatusRuntimeException.class, () -> servers.join(stolen));

    assertTrue(refused.toString().contains("skerry node revoke w5"), refused::toString);
    assertFalse(token("worker", "w5", "a").isEmpty(), "it may have been a join that failed");
  }

  @Test
  void aMetadataServerLosesItsUnusedTokensOnly() throws Exception {
    String unused = token("metadata", "m1", "a");

    assertEquals("", revoke("m1"));

    assertRefused(ErrorCode.TOKEN_REFUSED, () -> servers.join(unused));
    assertRefused(ErrorCode.NOT_PERMITTED, () -> revoke("m1"));
  }

  @Test
  void aStorageNodeStandsWhereItsTokenSays() throws Exception {
    MutualTls node = servers.join(token("storage", "s2", "b"));

    assertRefused(ErrorCode.ROLE_REFUSED, () -> beat(node, "a"));

    assertTrue(beat(node, "b").getNode() > 0);
  }

  @Test
  void onlyOldCertificatesOfListedServersAreRenewed() throws Exception {
    assertEquals("", beat(issued(Role.WORKER, "w3", 200), "a").getCertificateChain());
    assertEquals("", beat(issued(Role.METADATA, "m5", 300), "a").getCertificateChain());
  }

  @Test
  void aRenewalDoesNotOutrunARevocationThatIsOnItsWay() throws Exception {
    long revokedAtMillis = System.currentTimeMillis() - Duration.ofMinutes(1).toMillis();

    String next = beat(issued(Role.WORKER, "w4", 300), "a").getCertificateChain();

    Instant since = Pem.certificates(next).getFirst().getNotBefore().toInstant();
    assertTrue(Revocations.predatesRevocation(since, revokedAtMillis));
  }

  private static MutualTls issued(Role role, String name, int daysAgo) throws Exception {
    KeyPair pair = CertificateAuthority.newKeyPair();
    X509Certificate certificate =
        authority.issue(
            new PeerIdentity(servers.cluster(), role, name),
            pair.getPublic(),
            List.of(),
            Instant.now().minus(Duration.ofDays(daysAgo)));
    return new MutualTls(pair.getPrivate(), List.of(certificate), authority.certificate());
  }

  /// Each one asks for the next certificate.
  private static HeartbeatReply beat(MutualTls server, String site) throws Exception {
    X509Certificate own = server.chain().getFirst();
    PeerIdentity identity = PeerIdentity.of(own).orElseThrow();
    HeartbeatRequest request =
        HeartbeatRequest.newBuilder()
            .setFormatLevel(FormatLevel.NEWEST)
            .setCluster(identity.cluster())
            .setName(identity.name())
            .setRole(identity.role().label())
            .setSite(site)
            .setRack("r1")
            .setAddress("127.0.0.1:1")
            .setCertificate(Pem.encode("CERTIFICATE", own.getEncoded()))
            .build();
    return servers.onLeader(
        server, it -> StorageMembershipServiceGrpc.newBlockingStub(it).heartbeat(request));
  }

  private static boolean mayAskForTasks(MutualTls worker) throws IOException {
    ClaimTaskRequest request = ClaimTaskRequest.newBuilder().setGroup(1).build();
    return servers.onLeader(
        worker,
        channel -> {
          try {
            return TaskServiceGrpc.newBlockingStub(channel).claimTask(request).getNextPollMillis()
                > 0;
          } catch (StatusRuntimeException e) {
            if (String.valueOf(e.getMessage()).contains("has not reported")) {
              return false;
            }
            throw e;
          }
        });
  }

  private static String activities() throws Exception {
    HealthRequest request = HealthRequest.getDefaultInstance();
    return servers
        .onLeader(servers.admin(), it -> ClusterServiceGrpc.newBlockingStub(it).health(request))
        .getActivitiesList()
        .toString();
  }

  private static String token(String role, String name, String site) throws Exception {
    CreateTokenRequest request =
        CreateTokenRequest.newBuilder()
            .setId(id())
            .setRole(role)
            .setName(name)
            .setSite(site)
            .build();
    return servers
        .onLeader(
            servers.admin(), it -> ClusterServiceGrpc.newBlockingStub(it).createToken(request))
        .getToken();
  }

  /// Answers the duty that the server has now.
  private static String revoke(String name) throws Exception {
    NodeRequest request = NodeRequest.newBuilder().setId(id()).setName(name).build();
    return servers
        .onLeader(servers.admin(), it -> ClusterServiceGrpc.newBlockingStub(it).revokeNode(request))
        .getNode()
        .getAdminState();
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
