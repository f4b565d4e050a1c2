package io.skerry.client.internal.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.client.fake.FakeNamespaceService;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.ManualCallService;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests multiplexing of concurrent calls on one stream to a fake metadata server.
@Timeout(60)
final class RpcMultiplexerTest {
  private static final long TIMEOUT_MILLIS = 30_000;

  /// Inode ID that the fake service returns for calls that are not multiplexed.
  private static final long UNARY_INODE = 7;

  private final TestAuthority ca = new TestAuthority();
  private final ManualCallService calls = new ManualCallService();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ChannelPool channels = new ChannelPool(ca.identity(Role.USER, "alice"));
  private FakeServer server;

  @SuppressWarnings("NullAway.Init")
  RpcMultiplexerTest() {}

  @BeforeEach
  void start() throws Exception {
    MutualTls tls = ca.identity(Role.METADATA, "m1");
    server = new FakeServer(TlsContexts.server(tls), new FakeNamespaceService(), calls);
    for (int i = 0; i < 16; i++) {
      assertEquals(UNARY_INODE, stat(TIMEOUT_MILLIS));
    }
    assertEquals(0, calls.streams());
  }

  @AfterEach
  void stop() {
    channels.close();
    server.close();
    threads.shutdownNow();
  }

  private long stat(long timeoutMillis) {
    return stat(server, 0, timeoutMillis);
  }

  private long stat(FakeServer target, int permissions, long timeoutMillis) {
    return channels
        .metadata(target.address())
        .call(
            NamespaceServiceGrpc.getStatMethod(),
            StatRequest.newBuilder().setRequiredPermissions(permissions).build(),
            Optional.empty(),
            timeoutMillis)
        .getAttributes()
        .getInode();
  }

  private static CallReply reply(Call call, long inode) {
    return CallReply.newBuilder()
        .setCallId(call.getCallId())
        .setReply(
            StatReply.newBuilder()
                .setAttributes(Attributes.newBuilder().setInode(inode))
                .build()
                .toByteString())
        .build();
  }

  private List<Call> awaitPending(int count) {
    await().atMost(Duration.ofMinutes(1)).until(() -> calls.pendingCalls().size() == count);
    return calls.pendingCalls();
  }

  @Test
  void outOfOrderResponsesReachTheirCallers() throws Exception {
    Map<Integer, Future<Long>> results = new HashMap<>();
    for (int i = 1; i <= 5; i++) {
      int permissions = i;
      results.put(i, threads.submit(() -> stat(server, permissions, TIMEOUT_MILLIS)));
    }
    List<Call> pending = new ArrayList<>(awaitPending(5));
    Collections.reverse(pending);
    for (Call call : pending) {
      calls.respond(
          reply(call, 100 + StatRequest.parseFrom(call.getRequest()).getRequiredPermissions()));
    }
    for (Map.Entry<Integer, Future<Long>> result : results.entrySet()) {
      assertEquals(100L + result.getKey(), result.getValue().get());
    }
    assertEquals(1, calls.streams());
  }

  @Test
  void streamFailureFailsPendingCallsAndNextCallReconnects() throws Exception {
    List<Future<Long>> results = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      results.add(threads.submit(() -> stat(TIMEOUT_MILLIS)));
    }
    awaitPending(3);
    calls.failStreams(Status.UNAVAILABLE.withDescription("gone").asRuntimeException());
    for (Future<Long> result : results) {
      ExecutionException failed = assertThrows(ExecutionException.class, result::get);
      assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(failed).getCode());
    }
    Future<Long> next = threads.submit(() -> stat(TIMEOUT_MILLIS));
    calls.respond(reply(awaitPending(1).get(0), 42));
    assertEquals(42, next.get());
    assertEquals(2, calls.streams());
  }

  @Test
  void responseAfterTimeoutIsIgnored() throws Exception {
    StatusRuntimeException timeout = assertThrows(StatusRuntimeException.class, () -> stat(50));
    assertEquals(Status.Code.DEADLINE_EXCEEDED, timeout.getStatus().getCode());
    Call timedOut = awaitPending(1).get(0);
    Future<Long> next = threads.submit(() -> stat(TIMEOUT_MILLIS));
    Call other = awaitPending(2).get(1);
    calls.respond(reply(timedOut, 1));
    calls.respond(reply(other, 2));
    assertEquals(2, next.get());
    assertEquals(1, calls.streams());
  }

  @Test
  void interruptCancelsCallAndPreservesFlag() throws Exception {
    Thread caller =
        new Thread(() -> {
          StatusRuntimeException failure =
              assertThrows(StatusRuntimeException.class, () -> stat(TIMEOUT_MILLIS));
          assertEquals(Status.Code.CANCELLED, failure.getStatus().getCode());
          assertTrue(Thread.currentThread().isInterrupted());
        });
    List<Throwable> uncaught = Collections.synchronizedList(new ArrayList<>());
    caller.setUncaughtExceptionHandler((thread, failure) -> uncaught.add(failure));
    caller.start();
    awaitPending(1);
    caller.interrupt();
    caller.join(TIMEOUT_MILLIS);
    assertEquals(List.of(), uncaught);
    assertEquals(Thread.State.TERMINATED, caller.getState());
  }
}
