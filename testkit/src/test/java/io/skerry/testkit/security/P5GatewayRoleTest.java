package io.skerry.testkit.security;

import static io.skerry.testkit.security.TestCredentials.TIMEOUT;
import static io.skerry.testkit.security.TestCredentials.assertRefused;
import static io.skerry.testkit.security.TestCredentials.awaitUnauthenticated;
import static io.skerry.testkit.security.TestCredentials.connect;
import static io.skerry.testkit.security.TestCredentials.join;
import static io.skerry.testkit.security.TestCredentials.newKey;
import static io.skerry.testkit.security.TestCredentials.sign;
import static io.skerry.testkit.security.TestCredentials.signingKey;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.skerry.client.ConsoleGateway;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.rpc.AuthenticateLinkRequest;
import io.skerry.proto.rpc.GatewayServiceGrpc;
import io.skerry.proto.rpc.IssuedCertificate;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.console.TestSharedConsole;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// P5: a gateway has no file access, and acts for a user only with a signature of that user's key.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class P5GatewayRoleTest {
  /// Every other RPC, including any that is added later, must be refused.
  private static final String PERMITTED =
      """
      CallService/Multiplex
      ClusterService/ListServers
      ClusterService/RenewCertificate
      ClusterService/WhoAmI
      GatewayService/AuthenticateBrowser
      GatewayService/AuthenticateKey
      GatewayService/AuthenticateLink
      GatewayService/BeginSignIn
      GatewayService/CreateSession
      GatewayService/FindBucket
      GatewayService/FinishSignIn
      GatewayService/GetBucketCors
      GatewayService/IssueTemporaryKey
      GatewayService/ListBuckets
      GatewayService/RegisterGateway
      GatewayService/SignOut
      GatewayService/UnlockLink
      """;

  private static final String PERMITTED_FOR_LINKS =
      """
      CallService/Multiplex
      ClusterService/ListServers
      NamespaceService/List
      NamespaceService/OpenFile
      NamespaceService/OpenFiles
      NamespaceService/Stat
      SessionService/EndSession
      SessionService/LeaseChunks
      SessionService/LeaseFiles
      SessionService/OpenSession
      SessionService/RenewSession
      """;

  private static final int KEYS = 20;

  private static ClientConfig config;
  private static Skerry client;
  private static Gateway gateway;
  private static Skerry alice;

  @BeforeAll
  static void start(LocalCluster cluster, @TempDir Path home) throws IOException {
    // The name of a user, which must give the gateway nothing.
    config = join(cluster, Role.GATEWAY, "alice", home);
    client = Skerry.connect(config);
    gateway = client.files().extension(Gateway.class);
    alice = cluster.connect("alice");
    alice.cluster().credentials().prepareBuckets();
  }

  @AfterAll
  static void stop() {
    alice.close();
    client.close();
  }

  @Test
  void everyOtherRpcIsRefused(LocalCluster cluster) throws Exception {
    String metadata = cluster.metadataServers().getFirst();
    assertEquals(
        PERMITTED.lines().toList(),
        P5OperatorRoleTest.permitted(config, metadata, Role.METADATA, "(?!Join|Chunk).*"));
    String storage = cluster.server("s1").node().address();
    assertEquals(List.of(), P5OperatorRoleTest.permitted(config, storage, Role.STORAGE, "Chunk.*"));
    assertRefused(ErrorCode.ROLE_REFUSED, () -> client.files().stat("/s3"));
  }

  @Test
  @ResourceLock(TestSharedConsole.LOCK)
  void certificateOfALinkOnlyReadsItsDirectory(LocalCluster cluster) throws Exception {
    client.files().extension(ConsoleGateway.class).register("https://console.example");
    long directory = alice.files().createDirectory("/demo/role-linked", 0755).inode();
    String url = alice.files().shares().createLink("/demo/role-linked", TIMEOUT, "", "").url();
    KeyPair keys = new KeyPair(config.tls().chain().getFirst().getPublicKey(), config.tls().key());
    var request =
        AuthenticateLinkRequest.newBuilder()
            .setSecret(url.substring(url.lastIndexOf('/') + 1))
            .setPublicKey(ByteString.copyFrom(keys.getPublic().getEncoded()));
    IssuedCertificate issued;
    try (RawClient raw = new RawClient(cluster.metadataServers(), config.tls())) {
      issued =
          raw.call(GatewayServiceGrpc.getAuthenticateLinkMethod(), request.build())
              .getCertificate();
    }
    var tls =
        new MutualTls(
            keys.getPrivate(),
            Pem.certificates(issued.getChain()),
            TrustBundle.parse(issued.getCaCertificates()));
    ClientConfig link = ClientConfig.of(config.cluster(), config.servers(), tls).withoutCaches();

    assertEquals(
        PERMITTED_FOR_LINKS.lines().toList(),
        P5OperatorRoleTest.permitted(
            link, cluster.metadataServers().getFirst(), Role.METADATA, "(?!Join|Chunk).*"));
    assertEquals(
        List.of("ChunkService/Read"),
        P5OperatorRoleTest.permitted(
            link, cluster.server("s1").node().address(), Role.STORAGE, "Chunk.*"));
    try (Skerry visitor = Skerry.connect(link)) {
      assertEquals(directory, visitor.files().stat("/demo").inode());
      assertEquals(directory, visitor.files().stat("/s3").inode());
      assertRefused(
          ErrorCode.ROLE_REFUSED,
          () -> visitor.files().impersonate(new PosixUser(1, 1, List.of())).stat("/demo"));
    }
  }

  @Test
  void onlyAGatewayCanExchangeASignature(LocalCluster cluster) throws Exception {
    Gateway.Proof proof = sign(newKey(alice, TokenScope.FULL));
    for (String user : List.of("bob", "admin")) {
      try (Skerry other = cluster.connect(user)) {
        assertRefused(
            ErrorCode.ROLE_REFUSED,
            () -> other.files().extension(Gateway.class).authenticate(proof));
      }
    }
  }

  @Test
  void signatureYieldsOnlyTheKeyOfACurrentDate() throws Exception {
    NewS3Key key = newKey(alice, TokenScope.FULL);
    Gateway.Proof proof = sign(key, 7);
    Gateway.Login login = gateway.authenticate(proof);
    assertEquals("alice", login.user());
    assertArrayEquals(signingKey(key, proof.scope()), login.signingKey());

    var otherDate =
        new Gateway.Proof(key.accessKeyId(), sign(key).scope(), "request", proof.signature());
    assertRefused(ErrorCode.TOKEN_REFUSED, () -> gateway.authenticate(otherDate));
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> gateway.authenticate(sign(key, 10)));
    var unknown = new Gateway.Proof("SKRY0", proof.scope(), "request", proof.signature());
    assertRefused(ErrorCode.NOT_FOUND, () -> gateway.authenticate(unknown));
  }

  @Test
  void keyActsWithinItsScopeUntilItIsRevoked() throws Exception {
    NewS3Key full = newKey(alice, TokenScope.FULL);
    NewS3Key readOnly = newKey(alice, new TokenScope(true, "demo"));
    byte[] data = Contents.of(1, 300_000);
    try (Skerry reader = connect(gateway, readOnly)) {
      try (Skerry writer = connect(gateway, full)) {
        Contents.write(writer.files(), "/demo/by-key", data);
        assertEquals("alice", reader.files().stat("/demo/by-key").owner());
        assertRefused(
            ErrorCode.PERMISSION_DENIED,
            () -> reader.files().createDirectory("/demo/by-reader", 0755));
        assertRefused(ErrorCode.ROLE_REFUSED, () -> newKey(writer, TokenScope.FULL));
        assertRefused(ErrorCode.ROLE_REFUSED, () -> writer.cluster().renewCertificate());

        alice.cluster().credentials().revoke(CredentialKind.S3_KEY, full.accessKeyId());
        awaitUnauthenticated(() -> writer.files().stat("/demo/by-key"));
        assertRefused(ErrorCode.NOT_FOUND, () -> gateway.authenticate(sign(full)));
      }
      // Closing one client must leave the shared event loops running.
      assertArrayEquals(data, Contents.read(reader.files(), "/demo/by-key"));
    }
  }

  @Test
  void clientsOfKeysKeepNoThreadsOfTheirOwn() throws Exception {
    alice.files().createDirectory("/demo/many-keys", 0755);
    // New threads inherit the group, which separates them from those of concurrent tests.
    FutureTask<Long> threads = new FutureTask<>(P5GatewayRoleTest::threadsOfActiveKeys);
    new Thread(new ThreadGroup("keys"), threads).start();
    assertTrue(threads.get() < KEYS, threads.get() + " threads");
  }

  private static long threadsOfActiveKeys() throws IOException {
    byte[] data = Contents.of(2, 300_000);
    List<Skerry> clients = new ArrayList<>();
    try {
      for (int i = 0; i < KEYS; i++) {
        clients.add(connect(gateway, newKey(alice, TokenScope.FULL)));
        Contents.write(clients.get(i).files(), "/demo/many-keys/" + i, data);
        assertArrayEquals(data, Contents.read(clients.get(i).files(), "/demo/many-keys/" + i));
      }
      ThreadGroup group = Thread.currentThread().getThreadGroup();
      return Thread.getAllStackTraces().keySet().stream()
          .filter(it -> group.equals(it.getThreadGroup()))
          .filter(it -> it.getName().matches("skerry-(client|certificate|sessions|open-files).*"))
          .count();
    } finally {
      clients.forEach(Skerry::close);
    }
  }

  @Test
  void bucketsRevealOnlyTheirNamesAndCorsRules(LocalCluster cluster) throws Exception {
    FileSystem files = alice.files();
    byte[] rules = "<rules/>".getBytes(StandardCharsets.UTF_8);
    files.createDirectory("/s3/role-own", 0700);
    files.createDirectory("/demo/role-exported", 0700);
    Contents.write(files, "/s3/role-file", new byte[1]);
    for (String path : List.of("/demo/role-exported", "/s3/role-file")) {
      files.attributes().set(path, Gateway.CORS_ATTRIBUTE, rules, FileAttributes.SetMode.ANY);
    }
    try (Skerry bob = cluster.connect("bob")) {
      bob.files().createSymbolicLink("/s3/role-foreign", "/demo/role-exported");
    }
    Map<String, String> links =
        Map.of(
            "link",
            "/demo/role-exported",
            "missing",
            "/nowhere/x",
            "to-file",
            "role-file",
            "dots",
            "../demo");
    for (Map.Entry<String, String> link : links.entrySet()) {
      files.createSymbolicLink("/s3/role-" + link.getKey(), link.getValue());
    }

    List<String> found = new ArrayList<>();
    for (Gateway.Entry it : gateway.listBuckets()) {
      if (it.name().startsWith("role-")) {
        assertEquals(Optional.of(it), gateway.findBucket(it.name()));
        found.add(
            String.join(" ", it.name(), it.directory(), it.owner(), gateway.cors(it)).strip());
      }
    }
    assertEquals(
        List.of(
            "role-foreign /demo/role-exported bob",
            "role-link /demo/role-exported alice <rules/>",
            "role-missing /nowhere/x alice",
            "role-own /s3/role-own alice",
            "role-to-file /s3/role-file alice"),
        found);
    assertEquals(Optional.empty(), gateway.findBucket("role-own/.."));
    assertEquals(
        Scopes.of(files, "/demo/role-exported", true), Scopes.of(files, "/s3/role-link", true));
    files.createSymbolicLink("/s3/role-root", "/");
    assertRefused(ErrorCode.NOT_A_DIRECTORY, () -> Scopes.of(files, "/s3/role-root", true));
    try (Skerry bob = cluster.connect("bob")) {
      assertThrows(SkerryException.class, () -> bob.files().delete("/s3/role-link"));
    }
  }
}
