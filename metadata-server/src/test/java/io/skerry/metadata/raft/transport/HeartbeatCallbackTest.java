package io.skerry.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.core.TimerManager;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.ThreadId;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that only the heartbeats of an idle group bypass JRaft's threads.
final class HeartbeatCallbackTest {
  private static final long TERM = 3;

  private final Scheduler pool = new TimerManager(1);
  private final Scheduler scheduler = new HeartbeatScheduler(pool);
  private final HeartbeatHistory history = new HeartbeatHistory();
  private final ThreadId replicator = new ThreadId("replicator", (_, _, _) -> {});
  private int responses;
  private int threadHops;
  private int ticks;

  /// Like JRaft's callback, starts the timer of the next heartbeat.
  private final InvokeCallback raft =
      new InvokeCallback() {
        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
          responses++;
          var _ = scheduler.schedule(() -> {}, 1, TimeUnit.DAYS);
        }

        @Override
        public Executor executor() {
          return task -> {
            threadHops++;
            task.run();
          };
        }
      };

  @AfterEach
  void close() {
    scheduler.shutdown();
  }

  private ScheduledFuture<?> nextTick(Runnable task) {
    ticks++;
    return pool.schedule(task, 1, TimeUnit.DAYS);
  }

  private HeartbeatCallback heartbeat(long lastIndex, long committedIndex) {
    var request =
        AppendEntriesRequest.newBuilder()
            .setTerm(TERM)
            .setPrevLogIndex(lastIndex)
            .setCommittedIndex(committedIndex);
    return new HeartbeatCallback(raft, request.buildPartial(), history, replicator, this::nextTick);
  }

  private static AppendEntriesResponse response(long term, boolean success) {
    return AppendEntriesResponse.newBuilder().setTerm(term).setSuccess(success).build();
  }

  private void accept(long lastIndex, long committedIndex) {
    heartbeat(lastIndex, committedIndex).complete(response(TERM, true), null);
  }

  @Test
  void repeatedHeartbeatsNeedNoOtherThread() {
    for (int i = 0; i < 10; i++) {
      accept(7, 7);
    }
    assertEquals(10, responses);
    assertEquals(1, threadHops);
    assertEquals(9, ticks);
  }

  @Test
  void changingOrLaggingFollowerUsesRaftThreads() {
    accept(7, 7);
    accept(8, 8);
    accept(8, 9);
    accept(8, 9);
    assertEquals(4, threadHops);
    assertEquals(0, ticks);
  }

  @Test
  void failureRejectionAndLaterTermUseRaftThreads() {
    accept(7, 7);
    heartbeat(7, 7).complete(null, new IllegalStateException("injected failure"));
    accept(7, 7);
    heartbeat(7, 7).complete(response(TERM, false), null);
    accept(7, 7);
    heartbeat(7, 7).complete(response(TERM + 1, true), null);
    assertEquals(6, threadHops);
    assertEquals(0, ticks);
  }

  @Test
  void eventLoopDoesNotWaitForBusyReplicator() {
    accept(7, 7);
    var _ = replicator.lock();
    accept(7, 7);
    replicator.unlock();
    assertEquals(2, threadHops);
  }
}
