package io.skerry.client.internal.rpc;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeNamespaceService;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.MutualTls;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests leader discovery and retries against two fake metadata servers.
@Timeout(60)
final class RoutingTest {
  /// A call that waits for this timeout exceeds that of the test.
  private static final Duration FOREVER = Duration.ofDays(1);

  private final TestAuthority ca = new TestAuthority();
  private final FakeNamespaceService service = new FakeNamespaceService();
  private final FakeNamespaceService otherService = new FakeNamespaceService();
  private final FakeSessions sessions = new FakeSessions(600);
  private FakeServer server;
  private FakeServer other;

  @SuppressWarnings("NullAway.Init")
  RoutingTest() {}

  @BeforeEach
  void start() throws Exception {
    MutualTls tls = ca.identity(Role.METADATA, "m1");
    server = new FakeServer(TlsContexts.server(tls), service, sessions);
    other = new FakeServer(TlsContexts.server(tls), otherService, sessions);
  }

  @AfterEach
  void stop() {
    server.close();
    other.close();
  }

  private ClientConfig config(String... servers) {
    return ClientConfig.of(
        TestAuthority.CLUSTER, List.of(servers), ca.identity(Role.USER, "alice"));
  }

  private static Throwable connectionLost() {
    return Status.UNAVAILABLE.withDescription("connection lost").asRuntimeException();
  }

  private static Throwable rejection(ErrorCode code) {
    return ErrorTrailer.exception(code, code.text());
  }

  @Test
  void connectionClosedDuringAWriteIsAnOutage() {
    RetryDecision decision =
        RetryDecision.of(
            Status.UNKNOWN.withCause(new ClosedChannelException()).asRuntimeException());
    assertEquals(ErrorCode.UNAVAILABLE, decision.code());
    assertTrue(decision.mayHaveRun());
  }

  @Test
  void followsLeaderRedirect() throws Exception {
    service.failNext(ErrorTrailer.exception(ErrorCode.NOT_LEADER, "no", other.address()));
    LeaderHints hints = LeaderHints.inMemory();
    try (Skerry skerry = Skerry.connect(config(server.address()).withLeaderHints(hints))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
    }
    assertEquals(Optional.of(other.address()), hints.leader("demo"));
    assertEquals(1, otherService.requestIds().size());
  }

  /// The only configured server responds once with a server list and then stops.
  @Test
  void failsOverToDiscoveredServers() throws Exception {
    StatusRuntimeException notLeader = ErrorTrailer.exception(ErrorCode.NOT_LEADER, "starting");
    ErrorTrailer.addServerList(
        requireNonNull(notLeader.getTrailers()), servers(2, "no port", other.address()));
    service.failNext(notLeader);
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().stat("/demo/d").inode());
      server.close();
      assertEquals(7, skerry.files().stat("/demo/d").inode());
    }
  }

  private static ServerList servers(long version, String... addresses) {
    return ServerList.newBuilder().setVersion(version).addAllAddresses(List.of(addresses)).build();
  }

  @Test
  void persistsDiscoveredServers() {
    List<LeaderHints.Servers> saved = new ArrayList<>();
    LeaderHints hints =
        new LeaderHints() {
          @Override
          public Optional<String> leader(String scope) {
            return Optional.empty();
          }

          @Override
          public void saveLeader(String scope, String address) {}

          @Override
          public Servers servers() {
            return new Servers(7, List.of("old:1", "malformed"));
          }

          @Override
          public void saveServers(Servers servers) {
            saved.add(servers);
          }
        };
    ServerDiscovery servers = new ServerDiscovery(List.of("first:1"), hints);
    assertEquals(List.of("old:1", "first:1"), servers.all());
    servers.update(ServerList.getDefaultInstance());
    servers.update(servers(9, "old:1"));
    servers.update(servers(8, "older:1")); // from a lagging server
    assertEquals(List.of(), saved);
    servers.update(servers(10, "new:1", "old:1"));
    assertEquals(List.of("new:1", "old:1", "first:1"), servers.all());
    assertEquals(List.of(new LeaderHints.Servers(10, List.of("new:1", "old:1"))), saved);
    assertFalse(servers.tryClaimRefresh());
  }

  @Test
  void p8RetryCarriesTheSameRequestNumber() throws Exception {
    service.failNext(connectionLost());
    service.failNext(rejection(ErrorCode.RETRY));
    service.failNext(rejection(ErrorCode.BUSY));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
      assertEquals(7, skerry.files().createDirectory("/demo/e", 0755).inode());
    }
    assertEquals(5, service.requestIds().size());
    assertEquals(1, service.requestIds().stream().limit(4).distinct().count());
    assertEquals(2, service.requestIds().get(4).getNumber());
    assertEquals(2, service.requestIds().get(4).getAcknowledgedBelow());
  }

  @Test
  void skipsStoppedServer() throws Exception {
    server.close();
    try (Skerry skerry = Skerry.connect(config(server.address(), other.address()))) {
      assertEquals(7, skerry.files().stat("/demo/d").inode());
    }
  }

  @Test
  void unresponsiveServerDoesNotConsumeTheDeadline() throws Exception {
    service.stopResponding();
    ClientConfig patient = config(server.address(), other.address()).withCallTimeout(FOREVER);
    try (Skerry skerry = Skerry.connect(patient)) {
      assertEquals(7, skerry.files().stat("/demo/d").inode());
    }
  }

  @Test
  void unresponsiveServerCostsOneAttempt() {
    LeaderSearch search = new LeaderSearch(new ArrayList<>(List.of("hung", "leader")));
    search.recordFailure(search.next(), RetryDecision.of(Status.DEADLINE_EXCEEDED.asException()));
    assertEquals("leader", search.next());
  }

  @Test
  void permanentErrorIsNotRetried() {
    service.failNext(rejection(ErrorCode.NOT_FOUND));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/a", 0755));
      assertEquals(ErrorCode.NOT_FOUND, e.errorCode());
      assertEquals("/demo/a: No such file or directory", e.getMessage());
    }
    assertEquals(1, service.requestIds().size());
  }

  @Test
  void timeoutErrorListsServersTried() {
    server.close();
    ClientConfig config = config(server.address()).withCallTimeout(Duration.ofSeconds(1));
    try (Skerry skerry = Skerry.connect(config)) {
      SkerryException e = assertThrows(SkerryException.class, () -> skerry.files().stat("/demo/a"));
      assertEquals(ErrorCode.UNAVAILABLE, e.errorCode());
      assertEquals(
          "/demo/a: no metadata server responded within 1 s (tried "
              + server.address()
              + "): run skerry health to see whether a majority of them is running.",
          e.getMessage());
    }
  }

  @Test
  void errorNamesUnresolvableHost() {
    String unresolvable = "no..name:9400"; // invalid, so it fails without a DNS query
    try (Skerry skerry =
        Skerry.connect(config(unresolvable).withCallTimeout(Duration.ofSeconds(2)))) {
      String message =
          assertThrows(SkerryException.class, () -> skerry.files().stat("/demo/a")).toString();
      assertTrue(message.endsWith(unresolvable + ": cannot resolve the host name."), message);
    }
  }

  @Test
  void p8TimedOutMutationIsOutcomeUnknown() throws Exception {
    ClientConfig config = config(server.address()).withCallTimeout(Duration.ofSeconds(5));
    try (Skerry skerry = Skerry.connect(config)) {
      assertEquals(7, skerry.files().createDirectory("/demo/first", 0755).inode());
      service.stopResponding();
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/a", 0755));
      assertEquals(ErrorCode.OUTCOME_UNKNOWN, e.errorCode());
    }
  }

  @Test
  void sessionLostOnFirstAttemptIsReplaced() throws Exception {
    service.failNext(rejection(ErrorCode.SESSION_LOST));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
    }
    assertEquals(
        List.of(1L, 2L), service.requestIds().stream().map(id -> id.getSession()).toList());
  }

  @Test
  void p8SessionLostOnRetryIsOutcomeUnknown() {
    service.failNext(connectionLost());
    service.failNext(rejection(ErrorCode.SESSION_LOST));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/d", 0755));
      assertEquals(ErrorCode.OUTCOME_UNKNOWN, e.errorCode());
    }
    assertEquals(2, service.requestIds().size());
  }

  @Test
  void p8LockLostOnRetryIsOutcomeUnknown() {
    assertEquals(ErrorCode.LOCK_LOST, mutationErrorAfter(rejection(ErrorCode.LOCK_LOST)));
    assertEquals(
        ErrorCode.OUTCOME_UNKNOWN,
        mutationErrorAfter(connectionLost(), rejection(ErrorCode.LOCK_LOST)));
  }

  @Test
  void p8RoleRevokedOnRetryIsOutcomeUnknown() {
    Throwable noRole = ErrorTrailer.unexamined(ErrorCode.PERMISSION_DENIED, "no role");
    assertEquals(ErrorCode.PERMISSION_DENIED, mutationErrorAfter(noRole));
    assertEquals(ErrorCode.OUTCOME_UNKNOWN, mutationErrorAfter(connectionLost(), noRole));
    assertEquals(
        ErrorCode.PERMISSION_DENIED,
        mutationErrorAfter(connectionLost(), rejection(ErrorCode.PERMISSION_DENIED)));
  }

  private ErrorCode mutationErrorAfter(Throwable... failures) {
    List.of(failures).forEach(service::failNext);
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      return assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/d", 0755))
          .errorCode();
    }
  }

  @Test
  void sessionIsRenewedUntilClientCloses() throws Exception {
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
      await().atMost(Duration.ofMinutes(1)).until(() -> sessions.renewed() >= 2);
      assertEquals(0, sessions.ended());
    }
    assertEquals(1, sessions.opened());
    assertEquals(1, sessions.ended());
  }

  @Test
  void p5UntrustedServerFailsFast() {
    ClientConfig untrusted =
        ClientConfig.of(
            TestAuthority.CLUSTER,
            List.of(server.address()),
            new TestAuthority().identity(Role.USER, "alice"));
    try (Skerry skerry = Skerry.connect(untrusted.withCallTimeout(FOREVER))) {
      SkerryException e = assertThrows(SkerryException.class, () -> skerry.files().stat("/demo/a"));
      assertEquals(ErrorCode.UNAUTHENTICATED, e.errorCode());
    }
  }

  @Test
  void staleRedirectsDoNotStarveOtherCandidates() {
    LeaderSearch search = new LeaderSearch(new ArrayList<>(List.of("dead", "learner", "leader")));
    for (int i = 0; i < 3; i++) {
      String candidate = search.next();
      Throwable failure =
          candidate.equals("dead")
              ? connectionLost()
              : ErrorTrailer.exception(ErrorCode.NOT_LEADER, "", "dead");
      search.recordFailure(candidate, RetryDecision.of(failure));
    }
    assertEquals("leader", search.next());
    assertEquals(Optional.of("dead"), search.unreachableLeader());
  }

  @Test
  void handshakeTimeoutTriesNextServer() {
    Throwable timeout = new SslHandshakeTimeoutException("timed out");
    RetryDecision decision =
        RetryDecision.of(Status.UNAVAILABLE.withCause(timeout).asRuntimeException());
    assertEquals(RetryDecision.Next.OTHER_SERVER, decision.next());
  }
}
