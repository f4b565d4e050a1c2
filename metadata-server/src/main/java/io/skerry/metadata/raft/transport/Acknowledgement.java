package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Records a successful AppendEntries response before forwarding it to JRaft.
record Acknowledgement(InvokeCallback callback, long term, Runnable onAccepted)
    implements InvokeCallback {
  @Override
  public void complete(@Nullable Object result, @Nullable Throwable failure) {
    if (result instanceof AppendEntriesResponse response
        && response.getSuccess()
        && response.getTerm() == term) {
      onAccepted.run();
    }
    callback.complete(result, failure);
  }

  @Override
  public Executor executor() {
    return callback.executor();
  }
}
