package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.ThreadId;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes the response to a heartbeat to JRaft. While the group is idle, it does so on the event
/// loop, and sends the next heartbeat at a tick that all idle groups share. Otherwise JRaft may
/// block, and its own threads are used.
///
/// @param replicator the lock of JRaft's state for the follower
/// @param nextTick runs a short task within one heartbeat interval
record HeartbeatCallback(
    InvokeCallback callback,
    AppendEntriesRequest heartbeat,
    HeartbeatHistory history,
    ThreadId replicator,
    Function<Runnable, ScheduledFuture<?>> nextTick)
    implements InvokeCallback {
  @Override
  public void complete(@Nullable Object response, @Nullable Throwable failure) {
    boolean idle = history.isIdle(heartbeat);
    if (history.onResponse(heartbeat, response) && idle && !replicator.isLocked()) {
      HeartbeatScheduler.deliver(
          () -> callback.complete(response, null),
          timeout -> nextTick.apply(() -> sendNext(timeout)));
    } else {
      new OnceCallback(callback).run(response, failure);
    }
  }

  /// @param timeout JRaft's own task, which waits for the replicator's lock
  private void sendNext(Runnable timeout) {
    if (replicator.isLocked()) {
      Thread.startVirtualThread(timeout);
    } else {
      Replicator.sendHeartbeat(replicator, null);
    }
  }

  @Override
  public Executor executor() {
    return Runnable::run;
  }
}
