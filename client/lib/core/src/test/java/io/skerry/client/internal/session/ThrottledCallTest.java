package io.skerry.client.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Deadline;
import io.grpc.Status;
import io.skerry.client.config.LeaderHints;
import io.skerry.client.fake.FakeNamespaceService;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.FakeSessions;
import io.skerry.client.fake.TestAuthority;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.rpc.RoutedCall;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.proto.rpc.CreateDirectoryRequest;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.TlsContexts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Waiting for a rate limit never makes a call time out.
@Timeout(60)
final class ThrottledCallTest {
  private static final int MAX_OUTSTANDING = 512;

  private final TestAuthority ca = new TestAuthority();
  private final FakeNamespaceService service = new FakeNamespaceService();
  private final FakeServer server =
      new FakeServer(
          TlsContexts.server(ca.identity(Role.METADATA, "m1")), service, new FakeSessions(600_000));
  private final ChannelPool channels = new ChannelPool(ca.identity(Role.USER, "alice"));

  ThrottledCallTest() throws IOException {}

  @AfterEach
  void stop() {
    channels.close();
    server.close();
  }

  private MetadataRouter router(Duration timeout) {
    return new MetadataRouter(
        channels, List.of(server.address()), LeaderHints.inMemory(), timeout, Optional.empty());
  }

  private void throttle() {
    service.failNext(ErrorTrailer.exception(ErrorCode.THROTTLED, "limited"));
  }

  private static long createDirectory(MetadataRouter router) throws CallFailedException {
    var method = NamespaceServiceGrpc.getCreateDirectoryMethod();
    var request = CreateDirectoryRequest.getDefaultInstance();
    return router
        .call(
            new RoutedCall<>(
                "demo", method, request, /* mutation= */ true, MetadataRouter.noDeadline()))
        .getAttributes()
        .getInode();
  }

  /// The flush of a write delegation must outlast any outage, because its files were acknowledged.
  @Test
  void callWithoutDeadlineGetsNone() throws Exception {
    throttle();
    service.failNext(Status.UNAVAILABLE.asRuntimeException());

    assertEquals(7, createDirectory(router(Duration.ofNanos(1))));
  }

  @Test
  void timeBehindThrottledRequestsDoesNotCount() throws Exception {
    MetadataRouter router = router(Duration.ofSeconds(30));
    try (Sessions sessions = new Sessions(router, /* delegations= */ false)) {
      Session session = sessions.current("demo");
      List<RequestId> earlier = Stream.generate(session::begin).limit(MAX_OUTSTANDING).toList();
      var mutation =
          new Mutation<>(
              "demo",
              NamespaceServiceGrpc.getCreateDirectoryMethod(),
              id -> CreateDirectoryRequest.newBuilder().setId(id).build(),
              Optional.empty());
      Deadline expired = Deadline.after(0, TimeUnit.SECONDS);
      var result =
          new FutureTask<>(() -> sessions.mutate(mutation, Optional.empty(), it -> {}, expired));
      Thread waiting = new Thread(result);
      waiting.start();
      while (waiting.getState() != Thread.State.WAITING) {
        Thread.sleep(1);
      }
      throttle();
      assertEquals(7, createDirectory(router));
      service.failNext(Status.UNAVAILABLE.asRuntimeException());

      earlier.forEach(session::complete);

      assertEquals(7, result.get().getAttributes().getInode());
    }
  }
}
