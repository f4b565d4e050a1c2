package io.skerry.client.internal.transport;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.CallReply;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The pending result of a multiplexed call. Only the thread that created it may wait for it.
final class PendingCall {
  private final Thread caller = Thread.currentThread();
  private volatile @Nullable CallReply response;
  private volatile @Nullable StatusRuntimeException failure;

  void complete(CallReply result) {
    response = result;
    LockSupport.unpark(caller);
  }

  void fail(StatusRuntimeException cause) {
    failure = cause;
    LockSupport.unpark(caller);
  }

  /// @throws StatusRuntimeException the call's failure, DEADLINE_EXCEEDED on timeout, or CANCELLED
  ///   if interrupted, with the interrupt flag left set
  CallReply await(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (true) {
      CallReply result = response;
      if (result != null) {
        return result;
      }
      StatusRuntimeException cause = failure;
      if (cause != null) {
        throw cause;
      }
      long remaining = end - System.nanoTime();
      if (remaining <= 0) {
        throw Status.DEADLINE_EXCEEDED
            .withDescription("no response within " + millis + " ms")
            .asRuntimeException();
      }
      LockSupport.parkNanos(this, remaining);
      if (Thread.currentThread().isInterrupted() && response == null) {
        throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
      }
    }
  }
}
