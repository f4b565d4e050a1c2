package io.skerry.client.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Deadline;
import io.grpc.Status;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.fake.FakeNames;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.client.internal.rpc.CallDeadline;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.transport.CertificateRenewal;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The first calls of a client that has slept or stood still (ADR 0027).
@Timeout(60)
final class WakingTest {
  private final TestAuthority authority = new TestAuthority();
  private final FakeNames names = new FakeNames();
  private final FakeSessions played = new FakeSessions(600_000);
  private final FakeServer server =
      new FakeServer(authority.identity(Role.METADATA, "m1").serverContext(), names, played);
  private final ChannelPool channels = new ChannelPool(authority.identity(Role.USER, "alice"));

  WakingTest() throws IOException {}

  @AfterEach
  void stop() {
    channels.close();
    server.close();
  }

  private MetadataRouter router(Optional<CertificateRenewal> renewal) {
    return new MetadataRouter(
        channels,
        List.of(server.address()),
        LeaderHints.inMemory(),
        Duration.ofSeconds(30),
        renewal);
  }

  private static long make(MetadataRouter router, Deadline deadline) throws CallFailedException {
    return router
        .call(
            new RoutedCall<>(
                "demo",
                NamespaceServiceGrpc.getCreateDirectoryMethod(),
                CreateDirectoryRequest.getDefaultInstance(),
                /* mutation= */ true,
                deadline))
        .getAttributes()
        .getInode();
  }

  @Test
  void p8NoChangeIsSentInASessionThatMayHaveEnded() throws Exception {
    try (Sessions sessions = new Sessions(router(Optional.empty()))) {
      Session old = sessions.current("demo");
      old.recordRenewal(SuspendAwareClock.nanos() - TimeUnit.HOURS.toNanos(8), 0);
      played.expire();
      sessions.mutate(
          "demo",
          NamespaceServiceGrpc.getCreateDirectoryMethod(),
          id -> CreateDirectoryRequest.newBuilder().setId(id).build());
      assertNotEquals(old.id(), names.seen().get(0).getSession());
    }
  }

  @Test
  void aCertificateThatIsRefusedIsRenewedAtOnce() throws Exception {
    MutualTls next = authority.identity(Role.USER, "alice");
    try (CertificateRenewal renewal = new CertificateRenewal(channels, () -> next)) {
      names.refuseNext(Status.UNAVAILABLE.asRuntimeException());
      names.refuseNext(ErrorTrailer.exception(ErrorCode.UNAUTHENTICATED, "it has ended"));
      MetadataRouter router = router(Optional.of(renewal));
      assertEquals(7, make(router, router.deadline()));
      assertEquals(next, channels.tls());
    }
  }

  @Test
  void aCallThatWaitsBehindAnotherEndsInItsOwnTime() throws Exception {
    ReentrantLock turn = new ReentrantLock();
    Thread other = new Thread(turn::lock);
    other.start();
    other.join();
    Deadline deadline = CallDeadline.deadline(Duration.ofMillis(50), System::nanoTime);

    CallFailedException failure =
        assertThrows(
            CallFailedException.class,
            () -> router(Optional.empty()).lockWithDeadline(turn, deadline));

    assertEquals(ErrorCode.UNAVAILABLE, failure.code());
    assertFalse(failure.mayHaveRun());
  }

  @Test
  void aCallDoesNotSpendItsTimeOnAPauseOfItsProcess() throws Exception {
    Deadline deadline =
        CallDeadline.deadline(
            Duration.ofSeconds(30), () -> TimeUnit.HOURS.toNanos(names.seen().size()));
    names.refuseNext(Status.DEADLINE_EXCEEDED.asRuntimeException());
    assertEquals(7, make(router(Optional.empty()), deadline));
    assertTrue(deadline.isExpired(), "the second pause counts");
  }
}
