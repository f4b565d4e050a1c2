package io.skerry.metadata.rpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.skerry.daemon.config.AuditLevel;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.AuditLog;
import io.skerry.metadata.state.View;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests that stat calls on the event loop do bounded work and never block, because the same thread
/// carries Raft traffic.
final class EventLoopStatTest {
  private static final Call STAT =
      Call.newBuilder().setMethod(NamespaceServiceGrpc.getStatMethod().getFullMethodName()).build();
  private static final CallBatch ONE = batch(STAT, 1);
  private static final RowKey<MapVersion> IN_MEMORY = MapVersion.singletonKey();
  private static final RowKey<UserGroup> ON_DISK = UserGroup.key("staff");

  private long now;
  private final EventLoopStat eventLoop = new EventLoopStat(() -> now);

  /// An empty view in which only `IN_MEMORY` can be looked up without disk I/O.
  private static final class EmptyView implements View {
    @Override
    public long index() {
      return 1;
    }

    @Override
    public <R extends Row> Optional<Optional<R>> fromMemory(RowKey<R> key) {
      return key.equals(IN_MEMORY) ? Optional.of(Optional.empty()) : Optional.empty();
    }

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      return Optional.empty();
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      return List.of();
    }

    @Override
    public void close() {}
  }

  /// Records the thread that closes the call.
  private static final class RecordingCall extends ServerCall<StatRequest, StatReply> {
    private final CompletableFuture<Thread> thread = new CompletableFuture<>();

    @Override
    public void close(Status status, Metadata trailers) {
      thread.complete(Thread.currentThread());
    }

    @Override
    public MethodDescriptor<StatRequest, StatReply> getMethodDescriptor() {
      return NamespaceServiceGrpc.getStatMethod();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(StatReply reply) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }

  private static CallBatch batch(Call call, int count) {
    return CallBatch.newBuilder().addAllCalls(Collections.nCopies(count, call)).build();
  }

  private static void read(RowKey<?> key, int times) {
    for (int i = 0; i < times; i++) {
      assertTrue(EventLoopStat.restrict(new EmptyView()).get(key).isEmpty());
    }
  }

  private void assertOffloaded(Runnable calls) {
    assertThrows(BlockingPolicy.RestartException.class, () -> eventLoop.run(calls));
    assertBacksOff();
  }

  private void assertBacksOff() {
    for (int i = 0; i < EventLoopStat.BACKOFF_BATCHES; i++) {
      assertFalse(eventLoop.accepts(ONE));
    }
    assertTrue(eventLoop.accepts(ONE));
  }

  @Test
  void acceptsOnlySmallStatBatchesOnPlatformThreads() throws Exception {
    assertTrue(eventLoop.accepts(batch(STAT, EventLoopStat.MAX_CALLS)));
    assertFalse(eventLoop.accepts(batch(STAT, EventLoopStat.MAX_CALLS + 1)));
    ByteString half = ByteString.copyFrom(new byte[EventLoopStat.MAX_BYTES / 2]);
    assertFalse(eventLoop.accepts(batch(STAT.toBuilder().setRequest(half).build(), 2)));
    String other = NamespaceServiceGrpc.getUnlinkMethod().getFullMethodName();
    assertFalse(
        eventLoop.accepts(ONE.toBuilder().addCalls(STAT.toBuilder().setMethod(other)).build()));

    FutureTask<Boolean> accepted = new FutureTask<>(() -> eventLoop.accepts(ONE));
    Thread.ofVirtual().start(accepted);
    assertFalse(accepted.get());
  }

  @Test
  void diskReadsScansAndLargeReadsAreOffloaded() {
    eventLoop.run(() -> read(IN_MEMORY, EventLoopStat.MAX_ROWS));
    eventLoop.run(() -> read(IN_MEMORY, EventLoopStat.MAX_ROWS));
    assertTrue(eventLoop.accepts(ONE));

    assertOffloaded(() -> read(IN_MEMORY, EventLoopStat.MAX_ROWS + 1));
    assertOffloaded(() -> read(ON_DISK, 1));
    assertOffloaded(() -> EventLoopStat.restrict(new EmptyView()).getAll(List.of(ON_DISK)));
    assertOffloaded(() -> EventLoopStat.restrict(new EmptyView()).scan(UserGroup.all(), 1));
    read(ON_DISK, EventLoopStat.MAX_ROWS + 1);
  }

  @Test
  void usesAtMostThreeQuartersOfEventLoopTime() {
    long step = TimeUnit.MILLISECONDS.toNanos(1);
    int accepted = 0;
    for (int i = 0; i < 1_000; i++) {
      EventLoopStat stream = new EventLoopStat(() -> now);
      if (stream.accepts(ONE)) {
        stream.run(() -> now += step);
        accepted++;
      } else {
        now += step;
      }
    }
    now += 100 * step;
    eventLoop.run(() -> {}); // restore the thread's time budget for the next test
    assertTrue(accepted > 735 && accepted < 765, accepted + " of 1000");
  }

  @Test
  void callNeedingDiskCompletesOnAnotherThread() throws Exception {
    assertSame(
        Thread.currentThread(), completingThread(AuditLevel.WRITES, () -> read(IN_MEMORY, 1)));
    assertNotSame(
        Thread.currentThread(), completingThread(AuditLevel.WRITES, () -> read(ON_DISK, 1)));
  }

  @Test
  void auditLogIsWrittenOnAnotherThread() throws Exception {
    assertNotSame(Thread.currentThread(), completingThread(AuditLevel.ALL, () -> {}));
    assertBacksOff();
    assertNotSame(
        Thread.currentThread(),
        completingThread(AuditLevel.ADMIN, failing(ErrorCode.PERMISSION_DENIED)));
    assertSame(
        Thread.currentThread(), completingThread(AuditLevel.ADMIN, failing(ErrorCode.NOT_FOUND)));
  }

  private static Runnable failing(ErrorCode code) {
    return () -> {
      throw new RpcException(code, code.text());
    };
  }

  /// Starts a stat call that runs `body` on the event loop, and returns the thread that completes
  /// it.
  private Thread completingThread(AuditLevel level, Runnable body) throws Exception {
    ServerCalls.UnaryMethod<StatRequest, StatReply> stat =
        (request, observer) ->
            Responses.send(
                observer,
                "Stat",
                () -> {
                  body.run();
                  return StatReply.getDefaultInstance();
                });
    RecordingCall call = new RecordingCall();
    eventLoop.run(() -> {
      ServerCall.Listener<StatRequest> listener =
          new Audit(level, new AuditLog(Path.of("never-opened"), "m1", InstantSource.system()))
              .interceptCall(call, new Metadata(), ServerCalls.asyncUnaryCall(stat));
      listener.onMessage(StatRequest.getDefaultInstance());
      listener.onHalfClose();
    });
    return call.thread.get(30, TimeUnit.SECONDS);
  }
}
