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
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.StatReply;
import io.skerry.proto.rpc.StatRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A connection's thread serves Raft, too: it does little for a stat, and waits for nothing.
final class EventLoopStatTest {
  private static final Call STAT =
      Call.newBuilder().setMethod(NamespaceServiceGrpc.getStatMethod().getFullMethodName()).build();
  private static final CallBatch ONE = batch(STAT, 1);
  private static final RowKey<MapVersion> IN_MEMORY = MapVersion.singletonKey();
  private static final RowKey<UserGroup> ON_DISK = UserGroup.key("staff");

  private long now;
  private final EventLoopStat glance = new EventLoopStat(() -> now);

  /// Has no rows, and knows that of one key without its disk.
  private static final class Empty implements View {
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

  /// A call that tells on which thread it has ended.
  private static final class Ending extends ServerCall<StatRequest, StatReply> {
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
      assertTrue(EventLoopStat.restrict(new Empty()).get(key).isEmpty());
    }
  }

  private void assertMoves(Runnable calls) {
    assertThrows(BlockingPolicy.RestartException.class, () -> glance.run(calls));
    assertRests();
  }

  private void assertRests() {
    for (int i = 0; i < EventLoopStat.BACKOFF_BATCHES; i++) {
      assertFalse(glance.accepts(ONE));
    }
    assertTrue(glance.accepts(ONE));
  }

  @Test
  void onlyFewShortStatsAreTakenAndNoneWhereTheyWouldWait() throws Exception {
    assertTrue(glance.accepts(batch(STAT, EventLoopStat.MAX_CALLS)));
    assertFalse(glance.accepts(batch(STAT, EventLoopStat.MAX_CALLS + 1)));
    ByteString half = ByteString.copyFrom(new byte[EventLoopStat.MAX_BYTES / 2]);
    assertFalse(glance.accepts(batch(STAT.toBuilder().setRequest(half).build(), 2)));
    String other = NamespaceServiceGrpc.getUnlinkMethod().getFullMethodName();
    assertFalse(
        glance.accepts(ONE.toBuilder().addCalls(STAT.toBuilder().setMethod(other)).build()));

    FutureTask<Boolean> taken = new FutureTask<>(() -> glance.accepts(ONE));
    Thread.ofVirtual().start(taken);
    assertFalse(taken.get());
  }

  @Test
  void theDiskAScanAndTooManyRowsAreForOtherThreads() {
    glance.run(() -> read(IN_MEMORY, EventLoopStat.MAX_ROWS));
    glance.run(() -> read(IN_MEMORY, EventLoopStat.MAX_ROWS));
    assertTrue(glance.accepts(ONE));

    assertMoves(() -> read(IN_MEMORY, EventLoopStat.MAX_ROWS + 1));
    assertMoves(() -> read(ON_DISK, 1));
    assertMoves(() -> EventLoopStat.restrict(new Empty()).getAll(List.of(ON_DISK)));
    assertMoves(() -> EventLoopStat.restrict(new Empty()).scan(UserGroup.all(), 1));
    read(ON_DISK, EventLoopStat.MAX_ROWS + 1);
  }

  @Test
  void streamsThatNeverPauseLeaveTheirThreadAQuarterOfItsTime() {
    long step = TimeUnit.MILLISECONDS.toNanos(1);
    int taken = 0;
    for (int i = 0; i < 1_000; i++) {
      EventLoopStat stream = new EventLoopStat(() -> now);
      if (stream.accepts(ONE)) {
        stream.run(() -> now += step);
        taken++;
      } else {
        now += step;
      }
    }
    now += 100 * step;
    glance.run(() -> {}); // the thread owes the next test nothing
    assertTrue(taken > 735 && taken < 765, taken + " of 1000");
  }

  @Test
  void aCallThatNeedsTheDiskIsAnsweredByAnotherThread() throws Exception {
    assertSame(Thread.currentThread(), endOf(AuditLevel.WRITES, () -> read(IN_MEMORY, 1)));
    assertNotSame(Thread.currentThread(), endOf(AuditLevel.WRITES, () -> read(ON_DISK, 1)));
  }

  @Test
  void theAuditLogIsWrittenByAnotherThread() throws Exception {
    assertNotSame(Thread.currentThread(), endOf(AuditLevel.ALL, () -> {}));
    assertRests();
    assertNotSame(
        Thread.currentThread(), endOf(AuditLevel.ADMIN, failing(ErrorCode.PERMISSION_DENIED)));
    assertSame(Thread.currentThread(), endOf(AuditLevel.ADMIN, failing(ErrorCode.NOT_FOUND)));
  }

  private static Runnable failing(ErrorCode code) {
    return () -> {
      throw new RpcException(code, code.text());
    };
  }

  /// Where a stat ends that begins in a glance and does this.
  private Thread endOf(AuditLevel level, Runnable body) throws Exception {
    ServerCalls.UnaryMethod<StatRequest, StatReply> stat =
        (request, observer) ->
            Responses.send(
                observer,
                "Stat",
                () -> {
                  body.run();
                  return StatReply.getDefaultInstance();
                });
    Ending call = new Ending();
    glance.run(
        () -> {
          ServerCall.Listener<StatRequest> listener =
              new Audit(level)
                  .interceptCall(call, new Metadata(), ServerCalls.asyncUnaryCall(stat));
          listener.onMessage(StatRequest.getDefaultInstance());
          listener.onHalfClose();
        });
    return call.thread.get(30, TimeUnit.SECONDS);
  }
}
