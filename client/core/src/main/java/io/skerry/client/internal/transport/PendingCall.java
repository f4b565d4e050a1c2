package io.skerry.client.internal.transport;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.CallAnswer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The pending result of a multiplexed call. Only the thread that created it may wait for it.
final class PendingCall {
  private final Thread caller = Thread.currentThread();
  private volatile @Nullable CallAnswer response;
  private volatile @Nullable StatusRuntimeException failure;

  void answer(CallAnswer told) {
    response = told;
    LockSupport.unpark(caller);
  }

  void fail(StatusRuntimeException cause) {
    failure = cause;
    LockSupport.unpark(caller);
  }

  /// @throws StatusRuntimeException the call's failure, DEADLINE_EXCEEDED on timeout, or CANCELLED
  ///   if interrupted, with the interrupt flag left set
  CallAnswer await(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (true) {
      CallAnswer told = response;
      if (told != null) {
        return told;
      }
      StatusRuntimeException cause = failure;
      if (cause != null) {
        throw cause;
      }
      long left = end - System.nanoTime();
      if (left <= 0) {
        throw Status.DEADLINE_EXCEEDED
            .withDescription("no response within " + millis + " ms")
            .asRuntimeException();
      }
      LockSupport.parkNanos(this, left);
      if (Thread.currentThread().isInterrupted() && response == null) {
        throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
      }
    }
  }
}
