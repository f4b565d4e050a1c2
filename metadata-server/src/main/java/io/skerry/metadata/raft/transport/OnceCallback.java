package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Invokes a JRaft callback at most once, on that callback's executor.
final class OnceCallback {
  private static final Logger LOG = LoggerFactory.getLogger(OnceCallback.class);

  private final InvokeCallback callback;
  private final AtomicBoolean done = new AtomicBoolean();

  OnceCallback(InvokeCallback callback) {
    this.callback = callback;
  }

  boolean isPending() {
    return !done.get();
  }

  void complete(Message message) {
    run(message, null);
  }

  void fail(Throwable failure) {
    run(null, failure);
  }

  void run(@Nullable Object message, @Nullable Throwable failure) {
    if (!done.compareAndSet(false, true)) {
      return;
    }
    Executor executor = callback.executor();
    if (executor == null) {
      callback.complete(message, failure);
      return;
    }
    try {
      executor.execute(() -> callback.complete(message, failure));
    } catch (RejectedExecutionException e) {
      LOG.debug("dropping a response for a stopped group", e);
    }
  }
}
