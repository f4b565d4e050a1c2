package io.skerry.client.internal.cache;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeNamespaceService;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests read routing for a client at site b when the leader is at site a.
@Timeout(60)
final class FollowerReadsTest {
  private static final Duration STALENESS = Duration.ofSeconds(20);

  private final TestAuthority ca = new TestAuthority();
  private final FakeNamespaceService leaderService = new FakeNamespaceService();
  private final FakeNamespaceService followerService = new FakeNamespaceService();
  private final FakeSessions sessions = new FakeSessions(60_000);
  private FakeServer leader;
  private FakeServer follower;
  private int nextName;

  @SuppressWarnings("NullAway.Init")
  FollowerReadsTest() {}

  @BeforeEach
  void start() throws Exception {
    MutualTls tls = ca.identity(Role.METADATA, "m1");
    leader = new FakeServer(TlsContexts.server(tls), leaderService, sessions);
    follower = new FakeServer(TlsContexts.server(tls), followerService);
    sessions.advertise(
        ServerList.newBuilder()
            .setVersion(2)
            .addAllAddresses(List.of(leader.address(), follower.address()))
            .addAllSites(List.of("a", "b"))
            .build());
  }

  @AfterEach
  void stop() {
    leader.close();
    follower.close();
  }

  private ClientConfig config() {
    return ClientConfig.of(
            TestAuthority.CLUSTER, List.of(leader.address()), ca.identity(Role.USER, "alice"))
        .withMetadataCacheBytes(1 << 20)
        .withSite("b");
  }

  /// Looks up a new name, which always misses the cache.
  private void statUncached(Skerry client) throws SkerryException {
    client.files().stat("/demo/" + nextName++);
  }

  /// Returns a client that has discovered its local follower.
  private Skerry connectAndDiscover() {
    Skerry client = Skerry.connect(config().withMetadataStaleness(STALENESS));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          statUncached(client);
          return !followerService.statRequests().isEmpty();
        });
    return client;
  }

  private StatRequest lastFollowerRequest() {
    return followerService.statRequests().get(followerService.statRequests().size() - 1);
  }

  @Test
  void staleReadsGoToLocalFollower() throws SkerryException {
    try (Skerry client = connectAndDiscover()) {
      int leaderRequests = leaderService.statRequests().size();
      statUncached(client);
      statUncached(client);
      assertEquals(leaderRequests, leaderService.statRequests().size());
      assertEquals(STALENESS.toMillis() / 2, lastFollowerRequest().getStalenessMillis());
      assertEquals(followerService.statRequests().size(), client.metadataCache().followerReads());
    }
  }

  @Test
  void clientReadsItsOwnWrites() throws SkerryException {
    try (Skerry client = connectAndDiscover()) {
      statUncached(client);
      long beforeNanos = System.nanoTime();
      client.files().createDirectory("/demo/own", 0755);
      statUncached(client);
      long elapsedMillis = (System.nanoTime() - beforeNanos) / 1_000_000;
      assertTrue(lastFollowerRequest().hasStalenessMillis());
      assertTrue(
          lastFollowerRequest().getStalenessMillis() <= elapsedMillis,
          "the staleness bound must exclude state before the write");
      statUncached(client);
      assertEquals(
          STALENESS.toMillis() / 2,
          lastFollowerRequest().getStalenessMillis(),
          "the follower has caught up");
    }
  }

  @Test
  void fallsBackToLeaderWhenFollowerFails() throws SkerryException {
    try (Skerry client = connectAndDiscover()) {
      int leaderRequests = leaderService.statRequests().size();
      followerService.failNext(ErrorTrailer.exception(ErrorCode.RETRY, "leader unreachable"));
      statUncached(client);
      assertEquals(leaderRequests + 1, leaderService.statRequests().size());
      assertFalse(leaderService.statRequests().get(leaderRequests).hasStalenessMillis());
      statUncached(client); // the follower is skipped during its backoff
      assertEquals(leaderRequests + 2, leaderService.statRequests().size());
    }
  }

  @Test
  void notFoundDoesNotFallBackToLeader() {
    try (Skerry client = connectAndDiscover()) {
      int leaderRequests = leaderService.statRequests().size();
      followerService.failNext(ErrorTrailer.exception(ErrorCode.NOT_FOUND, "not found"));
      assertEquals(
          ErrorCode.NOT_FOUND,
          assertThrows(SkerryException.class, () -> statUncached(client)).errorCode());
      assertEquals(leaderRequests, leaderService.statRequests().size());
    }
  }

  @Test
  void readsGoToLeaderByDefault() throws SkerryException {
    try (Skerry client = Skerry.connect(config())) {
      client.files().createDirectory("/demo/session", 0755); // fetches the server list
      statUncached(client);
      statUncached(client);
      assertEquals(0, followerService.statRequests().size());
    }
  }
}
