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
import io.skerry.client.fake.FakeNames;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Finding the leader and repeating calls, against two played metadata servers.
@Timeout(60)
final class RoutingTest {
  private final TestAuthority authority = new TestAuthority();
  private final FakeNames names = new FakeNames();
  private final FakeNames otherNames = new FakeNames();
  private final FakeSessions sessions = new FakeSessions(600);
  private FakeServer server;
  private FakeServer other;

  @SuppressWarnings("NullAway.Init")
  RoutingTest() {}

  @BeforeEach
  void start() throws Exception {
    MutualTls tls = authority.identity(Role.METADATA, "m1");
    server = new FakeServer(tls.serverContext(), names, sessions);
    other = new FakeServer(tls.serverContext(), otherNames, sessions);
  }

  @AfterEach
  void stop() {
    server.close();
    other.close();
  }

  private ClientConfig config(String... servers) {
    return ClientConfig.of(
        TestAuthority.CLUSTER, List.of(servers), authority.identity(Role.USER, "alice"));
  }

  private static Throwable lost() {
    return Status.UNAVAILABLE.withDescription("connection lost").asRuntimeException();
  }

  private static Throwable refused(ErrorCode code) {
    return ErrorTrailer.exception(code, code.text());
  }

  @Test
  void followsTheHintOfAServerThatIsNotTheLeader() throws Exception {
    names.refuseNext(ErrorTrailer.exception(ErrorCode.NOT_LEADER, "no", other.address()));
    LeaderHints hints = LeaderHints.inMemory();
    try (Skerry skerry = Skerry.connect(config(server.address()).withLeaderHints(hints))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
    }
    assertEquals(Optional.of(other.address()), hints.leader("demo"));
    assertEquals(1, otherNames.seen().size());
  }

  @Test
  void onlyABusyClientConnectsToTheNextLeaderAhead() throws Exception {
    try (Skerry skerry = Skerry.connect(config(server.address(), other.address()))) {
      for (int call = 0; call < StandbyConnections.CALLS_PER_CHECK / 2; call++) {
        skerry.files().stat("/demo/d");
      }
      assertEquals(0, other.connections());

      while (other.connections() == 0) {
        skerry.files().stat("/demo/d");
      }
      assertEquals(List.of(), otherNames.seen());

      server.close();
      assertEquals(7, skerry.files().stat("/demo/d").inode());
      assertEquals(1, other.connections());
    }
  }

  /// The server that was configured answers once and is gone; the others are known from it.
  @Test
  void goesOnAtServersThatItWasToldOfWhenItsOwnAreGone() throws Exception {
    StatusRuntimeException elsewhere = ErrorTrailer.exception(ErrorCode.NOT_LEADER, "starting");
    ErrorTrailer.addServerList(
        requireNonNull(elsewhere.getTrailers()), servers(2, "no port", other.address()));
    names.refuseNext(elsewhere);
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
  void remembersServersThatItWasToldOf() {
    List<LeaderHints.Servers> kept = new ArrayList<>();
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
            kept.add(servers);
          }
        };
    ServerDiscovery servers = new ServerDiscovery(List.of("first:1"), hints);
    assertEquals(List.of("old:1", "first:1"), servers.all());
    servers.update(ServerList.getDefaultInstance());
    servers.update(servers(9, "old:1"));
    servers.update(servers(8, "older:1")); // of a server that is behind
    assertEquals(List.of(), kept);
    servers.update(servers(10, "new:1", "old:1"));
    assertEquals(List.of("new:1", "old:1", "first:1"), servers.all());
    assertEquals(List.of(new LeaderHints.Servers(10, List.of("new:1", "old:1"))), kept);
    assertFalse(servers.tryClaimRefresh());
  }

  @Test
  void p8RetryCarriesTheSameRequestNumber() throws Exception {
    names.refuseNext(lost());
    names.refuseNext(refused(ErrorCode.RETRY));
    names.refuseNext(refused(ErrorCode.BUSY));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
      assertEquals(7, skerry.files().createDirectory("/demo/e", 0755).inode());
    }
    assertEquals(5, names.seen().size());
    assertEquals(1, names.seen().stream().limit(4).distinct().count());
    assertEquals(2, names.seen().get(4).getNumber());
    assertEquals(2, names.seen().get(4).getAcknowledgedBelow());
  }

  @Test
  void aServerThatIsGoneIsSkipped() throws Exception {
    server.close();
    try (Skerry skerry = Skerry.connect(config(server.address(), other.address()))) {
      assertEquals(7, skerry.files().stat("/demo/d").inode());
    }
  }

  @Test
  void aSilentServerCostsOneAttemptOnly() throws Exception {
    names.fallSilent();
    long begin = System.nanoTime();
    try (Skerry skerry = Skerry.connect(config(server.address(), other.address()))) {
      assertEquals(7, skerry.files().stat("/demo/d").inode());
    }
    assertTrue(System.nanoTime() - begin < Duration.ofSeconds(10).toNanos());
  }

  @Test
  void anotherErrorSurfacesAtOnce() {
    names.refuseNext(refused(ErrorCode.NOT_FOUND));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/a", 0755));
      assertEquals(ErrorCode.NOT_FOUND, e.errorCode());
      assertEquals("/demo/a: No such file or directory", e.getMessage());
    }
    assertEquals(1, names.seen().size());
  }

  @Test
  void nobodyAnsweringIsSaidInOneLine() {
    server.close();
    ClientConfig config = config(server.address()).withCallTimeout(Duration.ofSeconds(1));
    try (Skerry skerry = Skerry.connect(config)) {
      SkerryException e = assertThrows(SkerryException.class, () -> skerry.files().stat("/demo/a"));
      assertEquals(ErrorCode.UNAVAILABLE, e.errorCode());
      assertEquals(
          "/demo/a: no metadata server answered within 1 s (asked "
              + server.address()
              + "): is a majority of them running?",
          e.getMessage());
    }
  }

  @Test
  void aNameWithoutAnAddressIsNamed() {
    String nowhere = "no..name:9400"; // no DNS is waited for
    try (Skerry skerry = Skerry.connect(config(nowhere).withCallTimeout(Duration.ofSeconds(2)))) {
      String said =
          assertThrows(SkerryException.class, () -> skerry.files().stat("/demo/a")).toString();
      assertTrue(said.endsWith(nowhere + ": the DNS tells no address."), said);
    }
  }

  @Test
  void p8AChangeThatMayHaveBeenMadeIsNotCalledUnavailable() throws Exception {
    ClientConfig config = config(server.address()).withCallTimeout(Duration.ofSeconds(5));
    try (Skerry skerry = Skerry.connect(config)) {
      assertEquals(7, skerry.files().createDirectory("/demo/first", 0755).inode());
      names.fallSilent();
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/a", 0755));
      assertEquals(ErrorCode.OUTCOME_UNKNOWN, e.errorCode());
    }
  }

  @Test
  void aLostSessionThatSawNothingIsReplaced() throws Exception {
    names.refuseNext(refused(ErrorCode.SESSION_LOST));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
    }
    assertEquals(List.of(1L, 2L), names.seen().stream().map(id -> id.getSession()).toList());
  }

  @Test
  void p8ALostSessionAfterALostAnswerIsOutcomeUnknown() {
    names.refuseNext(lost());
    names.refuseNext(refused(ErrorCode.SESSION_LOST));
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      SkerryException e =
          assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/d", 0755));
      assertEquals(ErrorCode.OUTCOME_UNKNOWN, e.errorCode());
    }
    assertEquals(2, names.seen().size());
  }

  @Test
  void p8ALostLockSaysNothingAboutAnEarlierAttempt() {
    assertEquals(ErrorCode.LOCK_LOST, changeAfter(refused(ErrorCode.LOCK_LOST)));
    assertEquals(ErrorCode.OUTCOME_UNKNOWN, changeAfter(lost(), refused(ErrorCode.LOCK_LOST)));
  }

  @Test
  void p8ALostRoleSaysNothingAboutAnEarlierAttempt() {
    Throwable noRole = ErrorTrailer.unexamined(ErrorCode.PERMISSION_DENIED, "no role");
    assertEquals(ErrorCode.PERMISSION_DENIED, changeAfter(noRole));
    assertEquals(ErrorCode.OUTCOME_UNKNOWN, changeAfter(lost(), noRole));
    assertEquals(
        ErrorCode.PERMISSION_DENIED, changeAfter(lost(), refused(ErrorCode.PERMISSION_DENIED)));
  }

  private ErrorCode changeAfter(Throwable... failures) {
    List.of(failures).forEach(names::refuseNext);
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      return assertThrows(
              SkerryException.class, () -> skerry.files().createDirectory("/demo/d", 0755))
          .errorCode();
    }
  }

  @Test
  void sessionsAreRenewedWhileTheClientLivesAndEndedWithIt() throws Exception {
    try (Skerry skerry = Skerry.connect(config(server.address()))) {
      assertEquals(7, skerry.files().createDirectory("/demo/d", 0755).inode());
      await().until(() -> sessions.renewed() >= 2);
      assertEquals(0, sessions.ended());
      assertEquals(30_000, sessions.renewals().get(0).getRequestTimeoutMillis());
    }
    assertEquals(1, sessions.opened());
    assertEquals(1, sessions.ended());
  }

  @Test
  void p5AServerOfAnotherAuthorityIsRefusedAtOnce() {
    ClientConfig stranger =
        ClientConfig.of(
            TestAuthority.CLUSTER,
            List.of(server.address()),
            new TestAuthority().identity(Role.USER, "alice"));
    long begin = System.nanoTime();
    try (Skerry skerry = Skerry.connect(stranger)) {
      SkerryException e = assertThrows(SkerryException.class, () -> skerry.files().stat("/demo/a"));
      assertEquals(ErrorCode.UNAUTHENTICATED, e.errorCode());
    }
    assertTrue(System.nanoTime() - begin < Duration.ofSeconds(20).toNanos());
  }

  @Test
  void aServerThatKeepsNamingADeadLeaderHidesNobody() {
    LeaderSearch search = new LeaderSearch(new ArrayList<>(List.of("dead", "learner", "leader")));
    for (int i = 0; i < 3; i++) {
      String asked = search.next();
      Throwable failure =
          asked.equals("dead") ? lost() : ErrorTrailer.exception(ErrorCode.NOT_LEADER, "", "dead");
      search.recordFailure(asked, RetryDecision.of(failure));
    }
    assertEquals("leader", search.next());
    assertEquals(Optional.of("dead"), search.unreachableLeader());
  }

  @Test
  void aHandshakeWithoutAnAnswerIsNoRefusal() {
    Throwable silence = new SslHandshakeTimeoutException("timed out");
    RetryDecision verdict =
        RetryDecision.of(Status.UNAVAILABLE.withCause(silence).asRuntimeException());
    assertEquals(RetryDecision.Next.OTHER_SERVER, verdict.next());
  }
}
