package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.security.MirrorToken;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: user certificates renew until they expire or their user is revoked.
@Tag("e2e")
class P5IdentityRenewalTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir static Path clusterDirectory;
  private static LocalCluster cluster;
  private static CertificateAuthority ca;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    Map<Secret.Kind, Secret> secrets = new EnumMap<>(Secret.Kind.class);
    cluster =
        LocalCluster.start(
            new ClusterSpec(1, 0, 1, "192m"),
            clusterDirectory,
            server -> {
              Path file = server.directory().resolve("conf/bootstrap.bin");
              assertDoesNotThrow(() -> BootstrapMaterial.read(file))
                  .secrets()
                  .forEach(it -> secrets.put(it.kind(), it));
            });
    ca =
        new KeyRing(KeyStore.open(clusterDirectory.resolve("keys/master.key")))
            .ca(
                Objects.requireNonNull(secrets.get(Secret.Kind.CA_KEY)),
                Objects.requireNonNull(secrets.get(Secret.Kind.CA_CERTIFICATE)));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void runningClientRenewsItsCertificateAndSwitchesToIt() throws Exception {
    ClientConfig config = identity("alice", 89);
    try (Skerry alice = Skerry.connect(config)) {
      alice.files().stat("/demo");
      await().atMost(TIMEOUT).until(() -> alice.credentialsExpireAt().isAfter(inDays(89)));
      assertEquals("alice", alice.cluster().whoAmI().name());
      assertFails(ErrorCode.ROLE_REFUSED, () -> alice.cluster().revokeUser("bob"));
      assertFails(ErrorCode.NOT_PERMITTED, alice.cluster()::renewCertificate);
    }
  }

  @Test
  void replicaRenewsWithinItsFirstPassUntilRevoked(@TempDir Path device) throws Exception {
    byte[] key = OfflineReplica.generateKey();
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      admin.cluster().createUser("rita", 0, List.of());
      alice.files().createDirectories("/demo/rita", 0777);
      alice.files().setMode("/demo/rita", 0777);
      try (Skerry rita = Skerry.connect(identity("rita", 80));
          OfflineReplica replica = OfflineReplica.open(device, rita, "/demo/rita", key)) {
        replica.awaitSynced(TIMEOUT);
      }
      assertTrue(load().tls().chain().getFirst().getNotAfter().toInstant().isAfter(inDays(89)));
      admin.cluster().revokeUser("rita");
    }
    ClientConfig revoked = identity("rita", 80);
    try (Skerry rita = Skerry.connect(revoked);
        OfflineReplica replica = OfflineReplica.open(device, rita, "/demo/rita", key)) {
      await().atMost(TIMEOUT).until(() -> replica.status().toString().contains("was revoked"));
      assertFails(ErrorCode.UNAUTHENTICATED, rita::renewCertificateIfDue);
    }
    assertEquals(revoked.tls().chain(), load().tls().chain());
  }

  @Test
  void concurrentRenewalsKeepLinksAndPermissions() throws Exception {
    ClientConfig config = identity("alice", 8);
    Path link = IdentityFiles.in(directory).certificate();
    Path target = Files.move(link, directory.resolve("target.pem"));
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("r--r-----"));
    Files.createSymbolicLink(link, target);

    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      Callable<Boolean> renewal = () -> IdentityRenewer.renewIfDue(config);
      for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(4, renewal))) {
        result.get();
      }
    }

    assertTrue(Files.isSymbolicLink(link));
    assertEquals("r--r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
    try (Skerry alice = Skerry.connect(load());
        Stream<Path> files = Files.list(directory)) {
      assertTrue(alice.credentialsExpireAt().isAfter(inDays(89)));
      assertEquals("alice", alice.cluster().whoAmI().name());
      assertEquals(4, files.count());
    }
  }

  @Test
  void operatorKeepsItsRole() throws Exception {
    assertTrue(IdentityRenewer.renewIfDue(identity(Role.OPERATOR, "admin", 8)));

    try (Skerry operator = Skerry.connect(load())) {
      assertTrue(operator.credentialsExpireAt().isAfter(inDays(89)));
      assertEquals(Optional.of(Role.OPERATOR), operator.cluster().whoAmI().role());
      assertFails(ErrorCode.ROLE_REFUSED, () -> operator.files().stat("/demo"));
    }
  }

  @Test
  void syncAndCertCommandsRenew(@TempDir Path home) throws Exception {
    identity("alice", 30);
    Files.writeString(
        Files.createDirectories(home.resolve(".config/skerry")).resolve("config.yaml"),
        """
        default: test
        clusters:
          test: {servers: ["%1$s"], identity: alice}
        identities:
          alice: {certificate: %2$s/certificate.pem, key: %2$s/key.pem, ca: %2$s/authority.pem}
        """
            .formatted(cluster.metadataServers().getFirst(), directory));

    new CliRun(home).succeed("sync", home.resolve("folder").toString(), "/demo");

    assertTrue(load().tls().chain().getFirst().getNotAfter().toInstant().isAfter(inDays(89)));

    identity(Role.OPERATOR, "alice", 30);
    new CliRun(home).succeed("cert", "renew");
    assertTrue(load().tls().chain().getFirst().getNotAfter().toInstant().isAfter(inDays(89)));
  }

  @Test
  void mirrorIdentityRenewsUntilRevoked() throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      MirrorToken token = MirrorToken.parse(admin.cluster().mirrors().createToken("demo", TIMEOUT));
      String name = JoinClient.join(token.joinToken().text(), List.of(), TIMEOUT).name();
      assertTrue(IdentityRenewer.renewIfDue(identity(Role.MIRROR, name, 8)));
      assertEquals(
          token.account().principal(),
          PeerIdentity.of(load().tls().chain().getFirst()).orElseThrow().principal());
      assertNotRenewed(identity(Role.ADMIN, name, 8), "does not exist");
      admin.cluster().mirrors().revoke(name);
      assertNotRenewed(identity(Role.MIRROR, name, 8), "was revoked");
    }
  }

  @Test
  void recentCertificateNeedsNoConnection() throws Exception {
    assertFalse(
        IdentityRenewer.renewIfDue(identity("alice", 6).withServers(List.of("127.0.0.1:1"))));
  }

  @Test
  void revocationCoversRenewedCertificatesAndEndsRenewal() throws Exception {
    long pendingRevocation = System.currentTimeMillis() - 60_000;
    assertTrue(IdentityRenewer.renewIfDue(identity("bob", 30)));
    Instant notBefore = load().tls().chain().getFirst().getNotBefore().toInstant();
    assertTrue(Revocations.predatesRevocation(notBefore, pendingRevocation));
    try (Skerry admin = cluster.connect("admin");
        Skerry bob = Skerry.connect(load())) {
      admin.cluster().revokeUser("bob");
      assertFails(ErrorCode.UNAUTHENTICATED, bob.cluster()::whoAmI);
      JoinClient.join(
          admin.cluster().createJoinToken(Role.USER, "bob", "", "", TIMEOUT), List.of(), TIMEOUT);
    }
    assertNotRenewed(identity("bob", 30), "was revoked");
    assertNotRenewed(identity("nobody", 30), "does not exist");
  }

  @Test
  void expiredCertificateNamesTheRemedy() throws Exception {
    ClientConfig config = identity("alice", 91);
    assertNotRenewed(config, "run: skerry join");
    List<String> warnings = new CopyOnWriteArrayList<>();
    List<String> fallback = new CopyOnWriteArrayList<>();
    try (var _ = IdentityRenewer.start(config, warnings::add);
        var _ = IdentityRenewer.startFallback(config, Duration.ZERO, fallback::add)) {
      await().atMost(TIMEOUT).until(() -> warnings.toString().contains("certificate expired at"));
      await().atMost(TIMEOUT).during(Duration.ofMillis(500)).until(fallback::isEmpty);
    }
    try (var _ = IdentityRenewer.startFallback(config, Duration.ZERO, fallback::add)) {
      await().atMost(TIMEOUT).until(() -> fallback.toString().contains("certificate expired at"));
    }
  }

  @Test
  void accessTokenCannotBecomePermanent() throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      String token = alice.cluster().createAccessToken("", "", Duration.ofDays(30)).text();
      ClientConfig config = ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT));
      assertFalse(IdentityRenewer.renewIfDue(config));
      try (Skerry program = Skerry.connect(config)) {
        assertFails(ErrorCode.ROLE_REFUSED, program.cluster()::renewCertificate);
      }
    }
  }

  private void assertNotRenewed(ClientConfig config, String reason) throws SkerryException {
    String message =
        assertFails(ErrorCode.UNAUTHENTICATED, () -> IdentityRenewer.renewIfDue(config));
    assertTrue(message.contains(reason), message);
    assertEquals(config.tls().chain(), load().tls().chain());
  }

  /// Writes an identity whose certificate has this age.
  private ClientConfig identity(String user, int ageDays) throws Exception {
    return identity(Role.USER, user, ageDays);
  }

  private ClientConfig identity(Role role, String user, int ageDays) throws Exception {
    KeyPair pair = CertificateAuthority.newKeyPair();
    PeerIdentity name = new PeerIdentity(cluster.config("admin", "a").cluster(), role, user);
    X509Certificate certificate = ca.issue(name, pair.getPublic(), List.of(), inDays(-ageDays));
    IdentityFiles files = IdentityFiles.in(directory);
    Files.writeString(files.certificate(), Pem.encode("CERTIFICATE", certificate.getEncoded()));
    Files.writeString(files.ca(), Pem.encode("CERTIFICATE", ca.certificate().getEncoded()));
    Files.writeString(files.key(), Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
    return load();
  }

  private ClientConfig load() throws SkerryException {
    return ClientConfig.ofIdentity(directory, cluster.metadataServers());
  }

  private static Instant inDays(int days) {
    return Instant.now().plus(Duration.ofDays(days));
  }

  private static String assertFails(ErrorCode code, Executable call) {
    SkerryException e = assertThrows(SkerryException.class, call);
    assertEquals(code, e.errorCode(), e::toString);
    return String.valueOf(e.getMessage());
  }
}
