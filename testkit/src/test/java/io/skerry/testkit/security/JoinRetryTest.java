package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinKey;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.proxy.FaultProxy;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// After a lost response, a join can be retried at any leader with the same token and key. The
/// token is rejected for any other key. Access token login also works after failover.
@Tag("e2e")
@FaultCluster
class JoinRetryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(8);

  @Test
  void joinRetrySucceedsOnlyWithSameKey(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createUser("joiner", 0, List.of());
      String token =
          admin.cluster().createJoinToken(Role.USER, "joiner", "a", "r1", TIMEOUT.multipliedBy(10));
      String leader = cluster.awaitLeader(0);
      JoinKey key = JoinKey.create();
      try (FaultProxy proxy = FaultProxy.inFrontOf(cluster.joinAddress(leader))) {
        String proxiedToken = withServer(token, proxy.address());
        proxy.dropRepliesBeyond(rejectionBytes(proxy, proxiedToken) + 200);
        SkerryException lost =
            assertThrows(
                SkerryException.class,
                () -> JoinClient.join(proxiedToken, key, List.of(), SHORT_TIMEOUT));
        assertEquals(ErrorCode.UNAVAILABLE, lost.errorCode(), lost.getMessage());
      }
      assertRefused(token, JoinKey.create());
      JoinedIdentity first = JoinClient.join(token, key, List.of(), TIMEOUT);

      String access =
          admin.cluster().createAccessToken("joiner", "", TIMEOUT.multipliedBy(10)).text();
      assertEquals("joiner", TokenLogin.login(access, TIMEOUT).user());

      cluster.kill(leader);
      cluster.awaitLeader(0);
      assertEquals(
          "joiner", TokenLogin.login(access, TIMEOUT).user(), "login must work after failover");
      JoinedIdentity again = JoinClient.join(token, key, List.of(), TIMEOUT);
      assertEquals(serial(first), serial(again));
      assertRefused(token, JoinKey.create());
      assertEquals("joiner", userName(cluster, again));
    }
  }

  /// Returns the number of bytes that the server sends for the TLS handshake and a short error
  /// response.
  private static long rejectionBytes(FaultProxy proxy, String token) {
    JoinToken real = JoinToken.parse(token);
    String wrong = Base64.getUrlEncoder().withoutPadding().encodeToString(new byte[32]);
    JoinToken unknown = new JoinToken(real.cluster(), real.caFingerprint(), real.servers(), wrong);
    assertRefused(unknown.text(), JoinKey.create());
    return proxy.replyBytes();
  }

  private static String withServer(String token, String server) {
    JoinToken real = JoinToken.parse(token);
    return new JoinToken(real.cluster(), real.caFingerprint(), List.of(server), real.secret())
        .text();
  }

  private static void assertRefused(String token, JoinKey key) {
    SkerryException refused =
        assertThrows(SkerryException.class, () -> JoinClient.join(token, key, List.of(), TIMEOUT));
    assertEquals(ErrorCode.TOKEN_REFUSED, refused.errorCode(), refused.getMessage());
  }

  private static BigInteger serial(JoinedIdentity identity) throws GeneralSecurityException {
    return Pem.certificates(identity.certificateChain()).get(0).getSerialNumber();
  }

  private static String userName(LocalCluster cluster, JoinedIdentity identity) throws Exception {
    MutualTls tls =
        new MutualTls(
            Pem.privateKey(identity.privateKey()),
            Pem.certificates(identity.certificateChain()),
            Pem.certificates(identity.ca()).get(0));
    ClientConfig config = ClientConfig.of(identity.cluster(), cluster.metadataServers(), tls);
    try (Skerry joiner = Skerry.connect(config)) {
      return joiner.cluster().whoAmI().name();
    }
  }
}
