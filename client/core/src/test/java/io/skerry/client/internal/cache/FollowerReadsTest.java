package io.skerry.client.internal.cache;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeNames;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.ServerList;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Who is asked by a client that stands at site b, while the leader is at site a.
@Timeout(60)
final class FollowerReadsTest {
  private static final Duration STALENESS = Duration.ofSeconds(20);

  private final TestAuthority authority = new TestAuthority();
  private final FakeNames leaderNames = new FakeNames();
  private final FakeNames nearNames = new FakeNames();
  private final FakeSessions sessions = new FakeSessions(60_000);
  private FakeServer leader;
  private FakeServer near;
  private int names;

  @SuppressWarnings("NullAway.Init")
  FollowerReadsTest() {}

  @BeforeEach
  void start() throws Exception {
    MutualTls tls = authority.identity(Role.METADATA, "m1");
    leader = new FakeServer(tls.serverContext(), leaderNames, sessions);
    near = new FakeServer(tls.serverContext(), nearNames);
    sessions.tell(
        ServerList.newBuilder()
            .setVersion(2)
            .addAllAddresses(List.of(leader.address(), near.address()))
            .addAllSites(List.of("a", "b"))
            .build());
  }

  @AfterEach
  void stop() {
    leader.close();
    near.close();
  }

  private ClientConfig config() {
    return ClientConfig.of(
            TestAuthority.CLUSTER,
            List.of(leader.address()),
            authority.identity(Role.USER, "alice"))
        .withMetadataCacheBytes(1 << 20)
        .withSite("b");
  }

  /// Asks for a name that nobody has asked for.
  private void look(Skerry client) throws SkerryException {
    client.files().stat("/demo/" + names++);
  }

  /// A client that has found out who is near.
  private Skerry settled() {
    Skerry client = Skerry.connect(config().withMetadataStaleness(STALENESS));
    await()
        .until(
            () -> {
              look(client);
              return !nearNames.asked().isEmpty();
            });
    return client;
  }

  private StatRequest lastNear() {
    return nearNames.asked().get(nearNames.asked().size() - 1);
  }

  @Test
  void theServerNearByIsAskedForWhatMayBeOld() throws SkerryException {
    try (Skerry client = settled()) {
      int far = leaderNames.asked().size();
      look(client);
      look(client);
      assertEquals(far, leaderNames.asked().size());
      assertEquals(STALENESS.toMillis() / 2, lastNear().getStalenessMillis());
      assertEquals(nearNames.asked().size(), client.metadataCache().followerReads());
    }
  }

  @Test
  void whatTheClientChangedItSees() throws SkerryException {
    try (Skerry client = settled()) {
      look(client);
      long beforeNanos = System.nanoTime();
      client.files().createDirectory("/demo/own", 0755);
      look(client);
      long passed = (System.nanoTime() - beforeNanos) / 1_000_000;
      assertTrue(lastNear().hasStalenessMillis());
      assertTrue(lastNear().getStalenessMillis() <= passed, "older than the change");
      look(client);
      assertEquals(STALENESS.toMillis() / 2, lastNear().getStalenessMillis(), "it has it now");
    }
  }

  @Test
  void theLeaderAnswersForAServerThatCannot() throws SkerryException {
    try (Skerry client = settled()) {
      int far = leaderNames.asked().size();
      nearNames.refuseNext(ErrorTrailer.exception(ErrorCode.RETRY, "the leader does not answer"));
      look(client);
      assertEquals(far + 1, leaderNames.asked().size());
      assertFalse(leaderNames.asked().get(far).hasStalenessMillis());
      look(client); // the other one is left alone for a while
      assertEquals(far + 2, leaderNames.asked().size());
    }
  }

  @Test
  void whatIsNotThereIsAnAnswer() {
    try (Skerry client = settled()) {
      int far = leaderNames.asked().size();
      nearNames.refuseNext(ErrorTrailer.exception(ErrorCode.NOT_FOUND, "nothing there"));
      assertEquals(
          ErrorCode.NOT_FOUND, assertThrows(SkerryException.class, () -> look(client)).errorCode());
      assertEquals(far, leaderNames.asked().size());
    }
  }

  @Test
  void withoutLeaveToBeOldEverythingIsAskedOfTheLeader() throws SkerryException {
    try (Skerry client = Skerry.connect(config())) {
      client.files().createDirectory("/demo/session", 0755); // tells of the servers
      look(client);
      look(client);
      assertEquals(0, nearNames.asked().size());
    }
  }
}
