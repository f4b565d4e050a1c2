package io.skerry.client.internal.write;

import io.grpc.Deadline;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.client.internal.rpc.MetadataRouter;
import io.skerry.client.internal.time.Backoff;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.rpc.RenewWriteDelegationReply;
import io.skerry.proto.rpc.ReserveInodesReply;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.WriteDelegationRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Renews a write delegation with long polls, which also deliver its recall, and returns it when
/// closed. Its thread ends with the delegation or the client. Thread-safe.
final class WriteDelegationLease implements AutoCloseable {
  /// After this time, [#close] leaves the return to the lease's thread.
  private static final long RETURN_MILLIS = 1_000;

  private static final long MAX_BACKOFF_MILLIS = 1_000;

  private final MetadataRouter router;
  private final String namespace;
  private final WriteDelegationRequest request;
  private final Runnable onRecall;
  private final AtomicBoolean recalled = new AtomicBoolean();
  private volatile long validUntilNanos;
  private volatile boolean closed;
  private volatile boolean ended;

  WriteDelegationLease(
      MetadataRouter router, String namespace, ReserveInodesReply grant, Runnable onRecall) {
    this.router = router;
    this.namespace = namespace;
    this.request = WriteDelegationRequest.newBuilder().setDelegation(grant.getDelegation()).build();
    this.onRecall = onRecall;
  }

  /// @param sentNanos when the delegation was requested, by [SuspendAwareClock]
  void start(long sentNanos, int validMillis) {
    validUntilNanos = sentNanos + TimeUnit.MILLISECONDS.toNanos(validMillis);
    Timers.newDaemon("skerry-write-delegation", this::run).start();
  }

  boolean isValid() {
    return !closed && !recalled.get() && SuspendAwareClock.nanos() - validUntilNanos < 0;
  }

  /// Returns whether the server is known to have ended the delegation.
  boolean isEnded() {
    return ended;
  }

  private void run() {
    Backoff backoff = new Backoff(MAX_BACKOFF_MILLIS);
    try {
      while (!ended) {
        if (!(closed ? tryReturn(MetadataRouter.noDeadline()) : tryRenew())) {
          backoff.sleep(MetadataRouter.noDeadline());
        }
      }
    } catch (IllegalStateException e) {
      ended = true; // the client was closed, which ends its sessions
      closed = true;
    }
  }

  private boolean tryRenew() {
    long sentNanos = SuspendAwareClock.nanos();
    try {
      RenewWriteDelegationReply reply =
          router.query(
              namespace,
              SessionServiceGrpc.getRenewWriteDelegationMethod(),
              request.toBuilder().setRecalled(recalled.get()).build(),
              MetadataRouter.noDeadline());
      if (reply.getRecalled()) {
        recall();
      } else {
        validUntilNanos = sentNanos + TimeUnit.MILLISECONDS.toNanos(reply.getValidMillis());
      }
      return true;
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.LOCK_LOST || e.code() == ErrorCode.MOVED) {
        ended = true;
      }
      recall();
      return false;
    }
  }

  private void recall() {
    if (!recalled.getAndSet(true) && !closed) {
      onRecall.run();
    }
  }

  private boolean tryReturn(Deadline deadline) {
    try {
      router.query(
          namespace, SessionServiceGrpc.getReturnWriteDelegationMethod(), request, deadline);
      ended = true;
      return true;
    } catch (CallFailedException e) {
      if (e.code() == ErrorCode.MOVED) {
        ended = true;
      }
      return ended;
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      if (!ended) {
        tryReturn(Deadline.after(RETURN_MILLIS, TimeUnit.MILLISECONDS));
      }
    } catch (IllegalStateException e) {
      // The client was closed first.
    }
  }
}
