package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.CaStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.Identity;
import io.skerry.client.error.SkerryException;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.server.OfflineCertificateIssuer;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.NodeFiles;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MirrorToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.ServerNames;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: after a CA rotation, nothing that the previous CA signed gives access.
@Tag("e2e")
@Tag("long")
class P5CaRotationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final byte[] CONTENT = Contents.of(1, 200_000);

  @TempDir Path directory;
  private final List<Secret> secrets = new ArrayList<>();
  private LocalCluster cluster;
  private CliRun cli;

  /// The first CA, as an attacker with the master key and a metadata disk has it.
  private CertificateAuthority leaked;

  @BeforeEach
  void start() throws Exception {
    cluster =
        LocalCluster.start(
            ClusterSpec.standard(),
            directory.resolve("cluster"),
            server -> {
              if (secrets.isEmpty()) {
                Path file = server.directory().resolve("conf/bootstrap.bin");
                secrets.addAll(assertDoesNotThrow(() -> BootstrapMaterial.read(file)).secrets());
              }
            });
    leaked = new KeyRing(KeyStore.open(masterKey())).ca(secrets.get(0), secrets.get(1));
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "alice", "bob"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void clientsContinueThroughRotationFailoverAndRetirement() throws Exception {
    cluster.addWorker("w1");
    AtomicBoolean done = new AtomicBoolean();
    try (ExecutorService threads = Executors.newSingleThreadExecutor();
        Skerry alice = connect("alice")) {
      FileWriter open = alice.files().create("/demo/open", CreateOptions.defaults());
      byte[] half = Contents.of(2, 3 << 20);
      open.write(half);
      Future<?> load =
          threads.submit(() ->
              await()
                  .forever()
                  .pollInterval(Duration.ofMillis(300))
                  .until(() -> {
                    Contents.overwrite(alice.files(), "/demo/f", CONTENT);
                    assertArrayEquals(CONTENT, Contents.read(alice.files(), "/demo/f"));
                    return done.get();
                  }));
      try {
        PrivateKey before = serverTls("s1").key();
        cli.succeed("key", "rotate", "--ca");
        eventually(
            () -> serverTls("s1").trust().isRotating() && !serverTls("s1").key().equals(before));
        eventually(() -> tls("alice").trustId().equals(serverTls("s1").trustId()));
        String leader = cluster.awaitLeader(0);
        cluster.kill(leader);
        cluster.restart(leader);
        retireWithForgedConnections();
        open.write(half);
        open.close();
        assertArrayEquals(
            half, Arrays.copyOf(Contents.read(alice.files(), "/demo/open"), half.length));
        eventually(() -> !tls("alice").trust().isRotating());
        eventually(() -> alice.cluster().health().problems().isEmpty());
      } finally {
        done.set(true);
      }
      load.get();
    }
  }

  private void retireWithForgedConnections() throws Exception {
    MutualTls forged = forge(Role.METADATA, "m2");
    List<ManagedChannel> channels =
        List.of(channel(forged, Role.METADATA, "m1"), channel(forged, Role.STORAGE, "s1"));
    try (Skerry admin = connect("admin");
        Skerry attacker = connect(forge(Role.ADMIN, "admin"))) {
      for (ManagedChannel channel : channels) {
        eventually(() -> channel.getState(true) == ConnectivityState.READY);
      }
      eventually(() -> admin.cluster().keys().ca().pendingServers().isEmpty());
      attacker.cluster().whoAmI();
      assertEquals(List.of(), admin.cluster().keys().retireCa(false).pendingServers());
      assertThrows(SkerryException.class, attacker.cluster()::whoAmI);
      for (ManagedChannel channel : channels) { // is closed, and cannot resume its session
        eventually(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  @Test
  void oldCredentialsEndAndAbsenteesReturn() throws Exception {
    try (Skerry alice = connect("alice")) {
      Contents.writeToAll(alice.files(), "/demo/f", CONTENT);
    }
    try (Skerry admin = connect("admin")) {
      firstRotation(admin.cluster());
      secondRotation(admin.cluster());
    }
    cluster.stop("m1");
    Path offline = directory.resolve("offline");
    new OfflineCertificateIssuer("admin", "admin", offline)
        .write(masterKey(), cluster.server("m1").directory().resolve("data"));
    cluster.restoreMetadata(directory.resolve("backup"));
    try (Skerry admin = connect(IdentityFiles.in(offline).read())) {
      assertEquals(3, admin.cluster().keys().ca().version());
      cluster.stop("s2");
      cluster.stop("s3");
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> Arrays.equals(CONTENT, Contents.read(admin.files(), "/demo/f")));
    }
  }

  /// Ends by force, while s1 and a metadata server are down.
  private void firstRotation(ClusterAdmin admin) throws Exception {
    cli.succeed("user", "create", "eve");
    admin.revokeUser("eve");
    admin.revokeUser("bob");
    join(admin, Role.USER, "bob", cluster.identity("bob"));
    String oldJoin = admin.createJoinToken(Role.USER, "alice", "", "", HOUR);
    String oldMirror = admin.mirrors().createToken("demo", HOUR);
    String oldAccess = admin.createAccessToken("alice", "", HOUR).text();
    String follower = cluster.awaitLeader(0).equals("m2") ? "m3" : "m2";
    Workload workload = new Workload(admin);
    cluster.stop(follower);
    cluster.stop("s1");
    admin.keys().rotateCa(Duration.ZERO);
    assertFails("in progress", () -> admin.keys().rotateCa(HOUR));
    assertFails("metadata/" + follower + ", storage/s1;", () -> admin.keys().retireCa(false));
    assertTrue(
        HealthQueries.problems(admin, ProblemCode.CA_RETIREMENT_BLOCKED)
            .getFirst()
            .description()
            .contains("metadata/"));
    cli.succeed("--as", "bob", "ls", "/demo");
    assertEquals(List.of("alice"), admin.keys().ca().pendingUsers());
    forgedRenewalsAreListedAndRevocable(admin);
    String newAccess = admin.createAccessToken("alice", "", HOUR).text();
    assertTrue(workload.renew().isRotating());
    try (Skerry program =
        Skerry.connect(ClientConfig.ofToken(TokenLogin.login(oldAccess, TIMEOUT)))) {
      program.cluster().whoAmI();
      admin.keys().retireCa(true);
      assertFails("revoked", program.cluster()::whoAmI);
    }
    TokenLogin.login(newAccess, TIMEOUT);
    workload.assertOnlyNewLoginsNeedTheNewAddress();
    assertFails("predates a CA rotation", () -> JoinClient.join(oldJoin, List.of(), TIMEOUT));
    for (JoinToken token :
        List.of(JoinToken.parse(oldJoin), MirrorToken.parse(oldMirror).joinToken())) {
      assertFails("unknown", () -> JoinClient.join(repin(token).text(), List.of(), TIMEOUT));
    }
    AccessToken access = new AccessToken("alice", repin(AccessToken.parse(oldAccess).joinToken()));
    assertFails("unknown", () -> TokenLogin.login(access.text(), TIMEOUT));
    join(admin, Role.METADATA, follower, tlsDirectory(follower));
    cluster.restart(follower);
    try (Skerry alice = connect("alice")) {
      assertFails("join again with a new token", alice.cluster()::whoAmI);
      join(admin, Role.USER, "alice", cluster.identity("alice"));
      alice.files().stat("/demo");
    }
    join(admin, Role.STORAGE, "s1", tlsDirectory("s1"));
  }

  private final class Workload {
    private final TestIssuer issuer = new TestIssuer();
    private final Path token = directory.resolve("jwt");
    private final ClusterAdmin admin;
    private final String oldAddress;
    private final WorkloadLogin running;

    Workload(ClusterAdmin admin) throws Exception {
      this.admin = admin;
      Files.writeString(token, issuer.token());
      oldAddress = issuer.bind(admin, "alice", TokenScope.FULL).workload().orElseThrow().address();
      running = WorkloadLogin.login(oldAddress, token, TIMEOUT);
    }

    TrustBundle renew() throws Exception {
      Files.writeString(token, issuer.token());
      return running.renewIfDue().trust();
    }

    void assertOnlyNewLoginsNeedTheNewAddress() throws Exception {
      assertFalse(renew().isRotating());
      assertFails("predates a CA rotation", () -> WorkloadLogin.login(oldAddress, token, TIMEOUT));
      var binding = admin.credentials().listAll(CredentialKind.WORKLOAD).getFirst();
      WorkloadLogin.login(binding.workload().orElseThrow().address(), token, TIMEOUT);
    }
  }

  private void forgedRenewalsAreListedAndRevocable(ClusterAdmin admin) throws Exception {
    assertFails("was revoked", () -> renew(forge(Role.USER, "eve")));
    MutualTls stolen = renew(forge(Role.USER, "bob"));
    assertTrue(
        admin
            .keys()
            .ca()
            .issued()
            .contains(new CaStatus.Issued("user/bob", 2, 0, List.of("127.0.0.1"))));
    admin.revokeUser("bob");
    join(admin, Role.USER, "bob", cluster.identity("bob"));
    assertFails("was revoked", () -> renew(stolen));
    assertFails("was revoked", () -> renew(forge(Role.USER, "bob")));
    try (Skerry outdated = connect(forge(Role.ADMIN, "admin"))) {
      assertFails("admin/admin", () -> outdated.cluster().keys().retireCa(false));
    }
  }

  /// Ends automatically once s1 is back.
  private void secondRotation(ClusterAdmin admin) throws Exception {
    admin.keys().rotateCa(Duration.ZERO);
    cli.succeed("key", "add", masterKey().toString());
    Path saved = Files.copy(masterKey(), directory.resolve("saved.key"));
    eventually(() ->
        cli.run(List.of("key", "rotate", "--master", "--saved-key=" + saved)).exitCode() == 0);
    cluster.restart("s1");
    eventually(() ->
        admin.keys().ca().retiresAt().isEmpty() && admin.keys().ca().pendingServers().isEmpty());
    cli.succeed("backup", "create", directory.resolve("backup").toString());
  }

  /// Signs a certificate with the leaked key, dated after any revocation.
  private MutualTls forge(Role role, String name) throws Exception {
    KeyPair pair = CertificateAuthority.newKeyPair();
    PeerIdentity identity = new PeerIdentity(Identity.cluster(tls("admin")), role, name);
    X509Certificate certificate =
        leaked.issue(identity, pair.getPublic(), List.of(), Instant.now().plusSeconds(60));
    return new MutualTls(pair.getPrivate(), List.of(certificate), serverTls("m1").trust());
  }

  private MutualTls renew(MutualTls tls) throws Exception {
    try (Skerry client = connect(tls)) {
      return new MutualTls(
          tls.key(), Pem.certificates(client.cluster().renewCertificate()), tls.trust());
    }
  }

  /// Bypasses the client's check of the CA, so that the server has to refuse the token.
  private JoinToken repin(JoinToken token) throws Exception {
    return new JoinToken(
        token.cluster(),
        JoinToken.fingerprint(serverTls("m1").ca()),
        token.servers(),
        token.secret());
  }

  private static void join(ClusterAdmin admin, Role role, String name, Path dir)
      throws IOException {
    NodeFiles.writeIdentity(
        dir,
        JoinClient.join(admin.createRejoinToken(role, name, "", "", HOUR), List.of(), TIMEOUT));
  }

  private ManagedChannel channel(MutualTls tls, Role role, String server) throws IOException {
    return ChannelResolver.builderFor(
            cluster.server(server).node().address(), ServerNames.ofRole(role))
        .sslContext(TlsContexts.client(tls))
        .build();
  }

  private Skerry connect(String user) throws SkerryException {
    return Skerry.connect(
        ClientConfig.ofIdentity(cluster.identity(user), cluster.metadataServers()));
  }

  private Skerry connect(MutualTls tls) {
    return Skerry.connect(ClientConfig.of(Identity.cluster(tls), cluster.metadataServers(), tls));
  }

  private MutualTls tls(String user) throws Exception {
    return IdentityFiles.in(cluster.identity(user)).read();
  }

  private MutualTls serverTls(String server) throws Exception {
    return IdentityFiles.in(tlsDirectory(server)).read();
  }

  private Path tlsDirectory(String server) {
    return cluster.server(server).directory().resolve("conf/tls");
  }

  private Path masterKey() {
    return directory.resolve("cluster/keys/master.key");
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).until(condition);
  }

  private static void assertFails(String reason, Executable call) {
    String message = assertThrows(SkerryException.class, call).toString();
    assertTrue(message.contains(reason), message);
  }
}
