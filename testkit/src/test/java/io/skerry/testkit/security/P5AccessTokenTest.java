package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: an access token grants at most its user's permissions, and only until it expires or is
/// revoked.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
@Order(1)
class P5AccessTokenTest {
  /// Maximum time for a revocation to take effect (P5).
  private static final Duration REVOCATION_BOUND = Duration.ofSeconds(60);

  private static final Duration TTL = Duration.ofMinutes(5);

  /// Certificates issued for a token are valid for a quarter of its TTL and are renewed halfway
  /// through.
  private static final Duration SHORT_TTL = Duration.ofSeconds(80);

  private static final int LENGTH = 4_000_000;

  private static Skerry connect(String token) throws SkerryException {
    return Skerry.connect(ClientConfig.ofToken(TokenLogin.login(token, REVOCATION_BOUND)));
  }

  private static boolean open(String token) throws SkerryException {
    connect(token).close();
    return true;
  }

  private static NewAccessToken token(Skerry owner, Duration ttl) throws SkerryException {
    return owner.cluster().createAccessToken("", "test", ttl);
  }

  @Test
  void tokenClientRenewsCertificatesUntilTokenExpires(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      NewAccessToken created = token(alice, SHORT_TTL);
      try (Skerry client = connect(created.text())) {
        assertEquals("alice", client.cluster().whoAmI().name());
        assertEquals(Optional.of(Role.USER), client.cluster().whoAmI().role());
        Contents.write(client.files(), "/demo/by-token", Contents.of(2, LENGTH));
        try (FileReader reader = client.files().open("/demo/by-token")) {
          Instant beforeExpiry = created.status().expires().orElseThrow().minusSeconds(2);
          AtomicInteger offset = new AtomicInteger();
          await()
              .atMost(SHORT_TTL.plus(REVOCATION_BOUND))
              .pollInterval(Duration.ofMillis(100))
              // A request that a stall delays until the token expires may fail.
              .ignoreExceptionsMatching(
                  e -> e instanceof SkerryException && Instant.now().isAfter(beforeExpiry))
              .until(() -> {
                if (Instant.now().isAfter(beforeExpiry)) {
                  return true;
                }
                assertEquals("alice", client.files().stat("/demo/by-token").owner());
                int next = offset.addAndGet(70_001) % LENGTH;
                assertEquals(1, reader.read(next, new byte[1], 0, 1));
                return false;
              });
          awaitRefused(() -> client.files().stat("/demo/by-token"));
          // Storage nodes reject the handshake on new connections and the request on existing ones.
          assertThrows(SkerryException.class, () -> reader.read(LENGTH - 10, new byte[1], 0, 1));
        }
      }
      // Certificate expiry is rounded down to a second, so the token expires slightly later.
      await()
          .atMost(REVOCATION_BOUND)
          .untilAsserted(() -> assertRefused(ErrorCode.TOKEN_REFUSED, () -> open(created.text())));
      assertArrayEquals(Contents.of(2, LENGTH), Contents.read(alice.files(), "/demo/by-token"));
    }
  }

  @Test
  void revocationAffectsOnlyTheRevokedCredential(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), "/demo/for-tokens", Contents.of(3, LENGTH));
      NewAccessToken stolen = token(alice, TTL);
      NewAccessToken valid = token(alice, TTL);
      try (Skerry thief = connect(stolen.text());
          Skerry client = connect(valid.text());
          FileReader reader = thief.files().open("/demo/for-tokens")) {
        assertEquals(1, reader.read(0, new byte[1], 0, 1));
        assertTrue(ids(alice).containsAll(List.of(stolen.status().id(), valid.status().id())));

        alice.cluster().credentials().revoke(CredentialKind.TOKEN, stolen.status().id());
        awaitRefused(() -> thief.files().stat("/demo/for-tokens"));
        awaitRefused(() -> reader.read(LENGTH - 10, new byte[1], 0, 1));
        assertRefused(ErrorCode.TOKEN_REFUSED, () -> connect(stolen.text()));

        assertEquals(LENGTH, client.files().stat("/demo/for-tokens").size());
        assertTrue(ids(alice).contains(valid.status().id()));
        assertTrue(!ids(alice).contains(stolen.status().id()));
        client.cluster().credentials().revoke(CredentialKind.TOKEN, valid.status().id());
        awaitRefused(() -> client.files().stat("/demo/for-tokens"));
      }
    }
  }

  private static List<String> ids(Skerry owner) throws SkerryException {
    return owner.cluster().credentials().list(CredentialKind.TOKEN, "").stream()
        .map(CredentialStatus::id)
        .toList();
  }

  @Test
  void tamperedAndForeignTokensAreRejected(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      AccessToken good = AccessToken.parse(token(alice, TTL).text());
      JoinToken joinToken = good.joinToken();
      String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(new byte[32]);
      String fingerprint = "0".repeat(64);
      assertRefused(
          ErrorCode.TOKEN_REFUSED, () -> connect(new AccessToken("bob", joinToken).text()));
      assertRefused(
          ErrorCode.TOKEN_REFUSED,
          () ->
              connect(
                  forgeToken(joinToken.cluster(), joinToken.caFingerprint(), joinToken, secret)));
      assertRefused(
          ErrorCode.WRONG_CLUSTER,
          () ->
              connect(
                  forgeToken("other", joinToken.caFingerprint(), joinToken, joinToken.secret())));
      assertRefused(
          ErrorCode.UNAUTHENTICATED,
          () ->
              connect(forgeToken(joinToken.cluster(), fingerprint, joinToken, joinToken.secret())));
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> connect(good.text().substring(9)));
      connect(good.text()).close();
    }
  }

  private static String forgeToken(
      String cluster, String fingerprint, JoinToken joinToken, String secret) {
    JoinToken altered = new JoinToken(cluster, fingerprint, joinToken.servers(), secret);
    return new AccessToken("alice", altered).text();
  }

  @Test
  void onlyOwnerOrAdministratorManagesTokens(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      NewAccessToken created = admin.cluster().createAccessToken("alice", "by admin", TTL);
      assertEquals("alice", created.status().user());
      assertRefused(
          ErrorCode.ROLE_REFUSED, () -> bob.cluster().createAccessToken("alice", "", TTL));
      assertRefused(
          ErrorCode.ROLE_REFUSED,
          () -> bob.cluster().credentials().list(CredentialKind.TOKEN, "alice"));
      NewAccessToken other = token(alice, TTL);
      try (Skerry client = connect(created.text())) {
        assertRefused(ErrorCode.ROLE_REFUSED, () -> token(client, TTL));
        String refusal =
            assertThrows(SkerryException.class, () -> client.cluster().createGroup("by-token", 0))
                .toString();
        assertTrue(refusal.contains("token never has administrator rights"), refusal);
        assertRefused(
            ErrorCode.ROLE_REFUSED,
            () -> {
              client.cluster().credentials().revoke(CredentialKind.TOKEN, other.status().id());
              return "revoked";
            });
        assertEquals(List.of(created.status().id()), ids(client));
      }
      try (Skerry client = connect(token(admin, TTL).text())) {
        assertEquals(
            Optional.of(Role.USER),
            client.cluster().whoAmI().role(),
            "a token must not grant the admin role");
      }
    }
  }

  @Test
  void tokenIsLimitedToItsScope(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      admin.cluster().createNamespace(TestNamespaces.plain("scoped").withOwner("alice"));
      alice.files().createDirectory("/scoped/d", 0755);
      Contents.write(alice.files(), "/demo/for-readers", Contents.of(4, LENGTH));
      TokenScope scope = new TokenScope(/* readOnly= */ true, "demo");
      NewAccessToken created = alice.cluster().createAccessToken("", "reader", TTL, scope);
      assertEquals(scope, created.status().scope());
      try (Skerry client = connect(created.text())) {
        FileSystem files = client.files();
        assertArrayEquals(Contents.of(4, LENGTH), Contents.read(files, "/demo/for-readers"));
        assertDenied(() -> files.createDirectory("/demo/new", 0755));
        assertDenied(() -> files.create("/demo/new", CreateOptions.defaults()));
        assertDenied(() -> files.edit("/demo/for-readers", CreateOptions.defaults().overwriting()));
        assertDenied(() -> files.setMode("/demo/for-readers", 0777));
        assertDenied(() -> files.stat("/scoped/d"));
        assertDenied(() -> files.list("/scoped"));
        assertEquals(
            "/scoped/d: Permission denied: the access token is restricted to namespace \"demo\"",
            assertThrows(SkerryException.class, () -> files.stat("/scoped/d")).getMessage());
        assertDenied(() -> files.snapshots().create("demo", "new"));
        assertDenied(() -> files.snapshots().list("scoped"));
      }
      TokenScope writer = new TokenScope(/* readOnly= */ false, "scoped");
      try (Skerry client =
          connect(alice.cluster().createAccessToken("", "writer", TTL, writer).text())) {
        client.files().createDirectory("/scoped/new", 0755);
        assertDenied(() -> client.files().stat("/demo/for-readers"));
      }
      assertRefused(
          ErrorCode.NOT_FOUND,
          () -> alice.cluster().createAccessToken("", "", TTL, new TokenScope(false, "nowhere")));
    }
  }

  private static void assertDenied(Callable<?> call) {
    assertRefused(ErrorCode.PERMISSION_DENIED, call);
  }

  private static void assertRefused(ErrorCode code, Callable<?> call) {
    SkerryException refused = assertThrows(SkerryException.class, call::call);
    assertEquals(code, refused.errorCode(), refused::getMessage);
  }

  private static void awaitRefused(Callable<?> call) {
    await()
        .atMost(REVOCATION_BOUND)
        .untilAsserted(() -> assertRefused(ErrorCode.UNAUTHENTICATED, call));
  }
}
