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
import io.skerry.client.admin.AccessTokenStatus;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// P5: an access token opens what its user may have, until it ends or is revoked, and nothing else.
@ExtendWith(SharedCluster.class)
@Order(1)
class P5AccessTokenTest {
  /// The bound for removed rights.
  private static final Duration BOUND = Duration.ofSeconds(60);

  private static final Duration LIFE = Duration.ofMinutes(5);

  /// Its certificates live for a quarter of it, and are renewed at half of theirs.
  private static final Duration SHORT_LIFE = Duration.ofSeconds(80);

  private static final int LENGTH = 4_000_000;

  private static Skerry connect(String token) throws SkerryException {
    return Skerry.connect(ClientConfig.ofToken(TokenLogin.login(token, BOUND)));
  }

  private static boolean open(String token) throws SkerryException {
    connect(token).close();
    return true;
  }

  private static NewAccessToken token(Skerry owner, Duration life) throws SkerryException {
    return owner.cluster().createAccessToken("", "test", life);
  }

  @Test
  void aProgramActsByTheTokenAloneOverManyCertificatesUntilItEnds(LocalCluster cluster)
      throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      NewAccessToken made = token(alice, SHORT_LIFE);
      try (Skerry program = connect(made.text())) {
        assertEquals("alice", program.cluster().whoAmI().name());
        assertEquals("user", program.cluster().whoAmI().role());
        Contents.write(program.files(), "/demo/by-token", Contents.of(2, LENGTH));
        try (FileReader reader = program.files().open("/demo/by-token")) {
          Instant safe = made.status().expires().minusSeconds(2);
          AtomicInteger at = new AtomicInteger();
          await()
              .atMost(SHORT_LIFE)
              .pollInterval(Duration.ofMillis(100))
              .until(
                  () -> {
                    assertEquals("alice", program.files().stat("/demo/by-token").owner());
                    int next = at.addAndGet(70_001) % LENGTH;
                    assertEquals(1, reader.read(next, new byte[1], 0, 1));
                    return Instant.now().isAfter(safe);
                  });
          awaitRefused(() -> program.files().stat("/demo/by-token"));
          // Storage nodes that were not asked before refuse the connection, others the call.
          assertThrows(SkerryException.class, () -> reader.read(LENGTH - 10, new byte[1], 0, 1));
        }
      }
      // Certificates end with a full second, the token a moment later.
      await()
          .atMost(BOUND)
          .untilAsserted(() -> assertRefused(ErrorCode.TOKEN_REFUSED, () -> open(made.text())));
      assertArrayEquals(Contents.of(2, LENGTH), Contents.read(alice.files(), "/demo/by-token"));
    }
  }

  @Test
  void aRevokedTokenIsShutOutEverywhereAndNobodyElseIs(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), "/demo/for-tokens", Contents.of(3, LENGTH));
      NewAccessToken lost = token(alice, LIFE);
      NewAccessToken kept = token(alice, LIFE);
      try (Skerry thief = connect(lost.text());
          Skerry program = connect(kept.text());
          FileReader reader = thief.files().open("/demo/for-tokens")) {
        assertEquals(1, reader.read(0, new byte[1], 0, 1));
        assertTrue(ids(alice).containsAll(List.of(lost.status().id(), kept.status().id())));

        alice.cluster().revokeAccessToken("", lost.status().id());
        awaitRefused(() -> thief.files().stat("/demo/for-tokens"));
        awaitRefused(() -> reader.read(LENGTH - 10, new byte[1], 0, 1));
        assertRefused(ErrorCode.TOKEN_REFUSED, () -> connect(lost.text()));

        assertEquals(LENGTH, program.files().stat("/demo/for-tokens").size());
        assertTrue(ids(alice).contains(kept.status().id()));
        assertTrue(!ids(alice).contains(lost.status().id()));
        program.cluster().revokeAccessToken("", kept.status().id());
        awaitRefused(() -> program.files().stat("/demo/for-tokens"));
      }
    }
  }

  private static List<String> ids(Skerry owner) throws SkerryException {
    return owner.cluster().accessTokens("").stream().map(AccessTokenStatus::id).toList();
  }

  @Test
  void alteredAndForeignTokensOpenNothing(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      AccessToken good = AccessToken.parse(token(alice, LIFE).text());
      JoinToken place = good.joinToken();
      String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(new byte[32]);
      String authority = "0".repeat(64);
      assertRefused(ErrorCode.TOKEN_REFUSED, () -> connect(new AccessToken("bob", place).text()));
      assertRefused(
          ErrorCode.TOKEN_REFUSED,
          () -> connect(at(place.cluster(), place.caFingerprint(), place, secret)));
      assertRefused(
          ErrorCode.WRONG_CLUSTER,
          () -> connect(at("other", place.caFingerprint(), place, place.secret())));
      assertRefused(
          ErrorCode.UNAUTHENTICATED,
          () -> connect(at(place.cluster(), authority, place, place.secret())));
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> connect(good.text().substring(9)));
      connect(good.text()).close();
    }
  }

  private static String at(String cluster, String authority, JoinToken place, String secret) {
    JoinToken altered = new JoinToken(cluster, authority, place.servers(), secret);
    return new AccessToken("alice", altered).text();
  }

  @Test
  void tokensAreMadeByTheUserHimselfOrAnAdministrator(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        Skerry bob = cluster.connect("bob")) {
      NewAccessToken made = admin.cluster().createAccessToken("alice", "by admin", LIFE);
      assertEquals("alice", made.status().user());
      assertRefused(
          ErrorCode.ROLE_REFUSED, () -> bob.cluster().createAccessToken("alice", "", LIFE));
      assertRefused(ErrorCode.ROLE_REFUSED, () -> bob.cluster().accessTokens("alice"));
      NewAccessToken other = token(alice, LIFE);
      try (Skerry program = connect(made.text())) {
        assertRefused(ErrorCode.ROLE_REFUSED, () -> token(program, LIFE));
        assertRefused(
            ErrorCode.ROLE_REFUSED,
            () -> {
              program.cluster().revokeAccessToken("", other.status().id());
              return "revoked";
            });
        assertEquals(List.of(made.status().id()), ids(program));
      }
      try (Skerry program = connect(token(admin, LIFE).text())) {
        assertEquals("user", program.cluster().whoAmI().role(), "no token has an office");
      }
    }
  }

  @Test
  void aTokenPermitsNoMoreThanItsScope(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      admin.cluster().createNamespace(NamespaceSpec.of("scoped").withOwner("alice"));
      alice.files().createDirectory("/scoped/d", 0755);
      Contents.write(alice.files(), "/demo/for-readers", Contents.of(4, LENGTH));
      TokenScope scope = new TokenScope(/* readOnly= */ true, "demo");
      NewAccessToken made = alice.cluster().createAccessToken("", "reader", LIFE, scope);
      assertEquals(scope, made.status().scope());
      try (Skerry program = connect(made.text())) {
        FileSystem files = program.files();
        assertArrayEquals(Contents.of(4, LENGTH), Contents.read(files, "/demo/for-readers"));
        assertDenied(() -> files.createDirectory("/demo/new", 0755));
        assertDenied(() -> files.create("/demo/new", CreateOptions.defaults()));
        assertDenied(() -> files.edit("/demo/for-readers", CreateOptions.defaults().overwriting()));
        assertDenied(() -> files.setMode("/demo/for-readers", 0777));
        assertDenied(() -> files.stat("/scoped/d"));
        assertDenied(() -> files.list("/scoped"));
      }
      TokenScope writer = new TokenScope(/* readOnly= */ false, "scoped");
      try (Skerry program =
          connect(alice.cluster().createAccessToken("", "writer", LIFE, writer).text())) {
        program.files().createDirectory("/scoped/new", 0755);
        assertDenied(() -> program.files().stat("/demo/for-readers"));
      }
      assertRefused(
          ErrorCode.NOT_FOUND,
          () -> alice.cluster().createAccessToken("", "", LIFE, new TokenScope(false, "nowhere")));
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
    await().atMost(BOUND).untilAsserted(() -> assertRefused(ErrorCode.UNAUTHENTICATED, call));
  }
}
