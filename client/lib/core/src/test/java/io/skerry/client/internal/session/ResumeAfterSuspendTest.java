package io.skerry.client.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Deadline;
import io.grpc.Status;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.fake.FakeNamespaceService;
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
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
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

/// Tests a client's first requests after a system suspend or process pause (ADR 0027).
@Timeout(60)
final class ResumeAfterSuspendTest {
  private final TestAuthority ca = new TestAuthority();
  private final FakeNamespaceService service = new FakeNamespaceService();
  private final FakeSessions sessionService = new FakeSessions(600_000);
  private final FakeServer server =
      new FakeServer(TlsContexts.server(ca.identity(Role.METADATA, "m1")), service, sessionService);
  private final ChannelPool channels = new ChannelPool(ca.identity(Role.USER, "alice"));

  ResumeAfterSuspendTest() throws IOException {}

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

  private static long createDirectory(MetadataRouter router, Deadline deadline)
      throws CallFailedException {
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
  void p8MutationIsNotSentInPossiblyExpiredSession() throws Exception {
    try (Sessions sessions = new Sessions(router(Optional.empty()), /* delegations= */ false)) {
      Session old = sessions.current("demo");
      old.recordRenewal(SuspendAwareClock.nanos() - TimeUnit.HOURS.toNanos(8), 0);
      sessionService.expire();
      sessions.mutate(
          "demo",
          NamespaceServiceGrpc.getCreateDirectoryMethod(),
          id -> CreateDirectoryRequest.newBuilder().setId(id).build());
      assertNotEquals(old.id(), service.requestIds().get(0).getSession());
    }
  }

  @Test
  void rejectedCertificateIsRenewedImmediately() throws Exception {
    MutualTls next = ca.identity(Role.USER, "alice");
    try (CertificateRenewal renewal =
        new CertificateRenewal(channels, () -> next, Optional.empty())) {
      service.failNext(Status.UNAVAILABLE.asRuntimeException());
      service.failNext(ErrorTrailer.exception(ErrorCode.UNAUTHENTICATED, "certificate expired"));
      MetadataRouter router = router(Optional.of(renewal));
      assertEquals(7, createDirectory(router, router.deadline()));
      assertEquals(next, channels.tls());
    }
  }

  @Test
  void queuedCallHonorsItsDeadline() throws Exception {
    ReentrantLock lock = new ReentrantLock();
    Thread other = new Thread(lock::lock);
    other.start();
    other.join();
    Deadline deadline = CallDeadline.deadline(Duration.ofMillis(50), System::nanoTime);

    CallFailedException failure =
        assertThrows(
            CallFailedException.class,
            () -> router(Optional.empty()).lockWithDeadline(lock, deadline));

    assertEquals(ErrorCode.UNAVAILABLE, failure.code());
    assertFalse(failure.mayHaveRun());
  }

  @Test
  void retriesEndAtTheCallTimeout() {
    MetadataRouter router = router(Optional.empty());
    assertTrue(router.deadline().timeRemaining(TimeUnit.SECONDS) <= 30);
    // Each request takes half of the timeout.
    Deadline deadline =
        CallDeadline.deadline(
            router.callTimeout(),
            () -> TimeUnit.SECONDS.toNanos(15L * service.requestIds().size()));
    service.failNext(Status.UNAVAILABLE.asRuntimeException());
    service.failNext(Status.UNAVAILABLE.asRuntimeException());

    assertThrows(CallFailedException.class, () -> createDirectory(router, deadline));
    assertEquals(2, service.requestIds().size());
  }

  @Test
  void processPauseExtendsDeadlineOnce() throws Exception {
    Deadline deadline =
        CallDeadline.deadline(
            Duration.ofSeconds(30), () -> TimeUnit.HOURS.toNanos(service.requestIds().size()));
    service.failNext(Status.DEADLINE_EXCEEDED.asRuntimeException());
    assertEquals(7, createDirectory(router(Optional.empty()), deadline));
    assertTrue(deadline.isExpired(), "only the first pause extends the deadline");
  }
}
