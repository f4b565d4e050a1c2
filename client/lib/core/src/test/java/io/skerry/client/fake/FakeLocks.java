package io.skerry.client.fake;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.AcquireLockReply;
import io.skerry.proto.rpc.AcquireLockRequest;
import io.skerry.proto.rpc.LockServiceGrpc.LockServiceImplBase;
import io.skerry.proto.rpc.ReleaseLocksReply;
import io.skerry.proto.rpc.ReleaseLocksRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A fake lock service that records releases. Initially, every acquire fails as if its response
/// were lost.
public final class FakeLocks extends LockServiceImplBase {
  private final List<ReleaseLocksRequest> released = new CopyOnWriteArrayList<>();
  private final AtomicInteger remainingFailures = new AtomicInteger();
  private volatile boolean granting;

  /// Returns the release requests that succeeded.
  public List<ReleaseLocksRequest> released() {
    return released;
  }

  /// Grants all subsequent acquires and fails the next `releasesFailing` releases.
  public void startGranting(int releasesFailing) {
    remainingFailures.set(releasesFailing);
    granting = true;
  }

  @Override
  public void acquireLock(AcquireLockRequest request, StreamObserver<AcquireLockReply> response) {
    if (granting) {
      response.onNext(AcquireLockReply.newBuilder().setFencingToken(1).build());
      response.onCompleted();
      return;
    }
    response.onError(Status.UNAVAILABLE.withDescription("connection lost").asRuntimeException());
  }

  @Override
  public void releaseLocks(
      ReleaseLocksRequest request, StreamObserver<ReleaseLocksReply> response) {
    if (remainingFailures.getAndDecrement() > 0) {
      response.onError(ErrorTrailer.exception(ErrorCode.INTERNAL, "injected failure"));
      return;
    }
    released.add(request);
    response.onNext(ReleaseLocksReply.getDefaultInstance());
    response.onCompleted();
  }
}
