package io.skerry.client.internal.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.client.fake.FakeCalls;
import io.skerry.client.fake.FakeNames;
import io.skerry.client.fake.FakeServer;
import io.skerry.client.fake.TestAuthority;
import io.skerry.proto.rpc.Attributes;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.MutualTls;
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

/// Calls of several threads on one stream, against a played metadata server.
@Timeout(60)
final class RpcMultiplexerTest {
  private static final long PATIENT = 30_000;

  /// What the played names answer to calls that come alone.
  private static final long ALONE = 7;

  private final TestAuthority authority = new TestAuthority();
  private final FakeCalls calls = new FakeCalls();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ChannelPool channels = new ChannelPool(authority.identity(Role.USER, "alice"));
  private FakeServer server;

  @SuppressWarnings("NullAway.Init")
  RpcMultiplexerTest() {}

  @BeforeEach
  void start() throws Exception {
    MutualTls tls = authority.identity(Role.METADATA, "m1");
    server = new FakeServer(tls.serverContext(), new FakeNames(), calls);
    for (int i = 0; i < 16; i++) {
      assertEquals(ALONE, stat(PATIENT));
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

  private long stat(FakeServer at, int rights, long timeoutMillis) {
    return channels
        .metadata(at.address())
        .call(
            NamespaceServiceGrpc.getStatMethod(),
            StatRequest.newBuilder().setRequiredPermissions(rights).build(),
            Optional.empty(),
            timeoutMillis)
        .getAttributes()
        .getInode();
  }

  private static CallReply answer(Call call, long inode) {
    return CallReply.newBuilder()
        .setCallId(call.getCallId())
        .setReply(
            StatReply.newBuilder()
                .setAttributes(Attributes.newBuilder().setInode(inode))
                .build()
                .toByteString())
        .build();
  }

  private List<Call> awaitWaiting(int count) {
    await().until(() -> calls.waiting().size() == count);
    return calls.waiting();
  }

  @Test
  void answersThatComeInAnotherOrderReachTheirCallers() throws Exception {
    Map<Integer, Future<Long>> asked = new HashMap<>();
    for (int i = 1; i <= 5; i++) {
      int rights = i;
      asked.put(i, threads.submit(() -> stat(server, rights, PATIENT)));
    }
    List<Call> waiting = new ArrayList<>(awaitWaiting(5));
    Collections.reverse(waiting);
    for (Call call : waiting) {
      calls.answer(
          answer(call, 100 + StatRequest.parseFrom(call.getRequest()).getRequiredPermissions()));
    }
    for (Map.Entry<Integer, Future<Long>> one : asked.entrySet()) {
      assertEquals(100L + one.getKey(), one.getValue().get());
    }
    assertEquals(1, calls.streams());
  }

  @Test
  void aStreamThatEndsFailsAllItsCallsAndTheNextCallOpensAnother() throws Exception {
    List<Future<Long>> asked = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      asked.add(threads.submit(() -> stat(PATIENT)));
    }
    awaitWaiting(3);
    calls.end(Status.UNAVAILABLE.withDescription("gone").asRuntimeException());
    for (Future<Long> one : asked) {
      ExecutionException failed = assertThrows(ExecutionException.class, one::get);
      assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(failed).getCode());
    }
    Future<Long> next = threads.submit(() -> stat(PATIENT));
    calls.answer(answer(awaitWaiting(1).get(0), 42));
    assertEquals(42, next.get());
    assertEquals(2, calls.streams());
  }

  @Test
  void whoHasWaitedLongEnoughGoesAndALateAnswerHarmsNobody() throws Exception {
    StatusRuntimeException late = assertThrows(StatusRuntimeException.class, () -> stat(50));
    assertEquals(Status.Code.DEADLINE_EXCEEDED, late.getStatus().getCode());
    Call unanswered = awaitWaiting(1).get(0);
    Future<Long> next = threads.submit(() -> stat(PATIENT));
    Call other = awaitWaiting(2).get(1);
    calls.answer(answer(unanswered, 1));
    calls.answer(answer(other, 2));
    assertEquals(2, next.get());
    assertEquals(1, calls.streams());
  }

  @Test
  void aThreadThatIsInterruptedGoesAndStaysInterrupted() throws Exception {
    Thread caller =
        new Thread(
            () -> {
              StatusRuntimeException failure =
                  assertThrows(StatusRuntimeException.class, () -> stat(PATIENT));
              assertEquals(Status.Code.CANCELLED, failure.getStatus().getCode());
              assertTrue(Thread.currentThread().isInterrupted());
            });
    List<Throwable> wrong = Collections.synchronizedList(new ArrayList<>());
    caller.setUncaughtExceptionHandler((thread, failure) -> wrong.add(failure));
    caller.start();
    awaitWaiting(1);
    caller.interrupt();
    caller.join(PATIENT);
    assertEquals(List.of(), wrong);
    assertEquals(Thread.State.TERMINATED, caller.getState());
  }
}
