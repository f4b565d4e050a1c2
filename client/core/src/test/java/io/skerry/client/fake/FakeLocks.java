package io.skerry.client.fake;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.AcquireLockReply;
import io.skerry.proto.rpc.AcquireLockRequest;
import io.skerry.proto.rpc.LockServiceGrpc.LockServiceImplBase;
import io.skerry.proto.rpc.ReleaseLocksReply;
import io.skerry.proto.rpc.ReleaseLocksRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Takes locks and loses the answers; gives them back and remembers what was.
public final class FakeLocks extends LockServiceImplBase {
  private final List<ReleaseLocksRequest> released = new CopyOnWriteArrayList<>();
  private final AtomicInteger failing = new AtomicInteger();
  private volatile boolean grants;

  /// What was asked to be given back.
  public List<ReleaseLocksRequest> released() {
    return released;
  }

  /// From now on locks are granted, and so many releases fail.
  public void grant(int releasesFailing) {
    failing.set(releasesFailing);
    grants = true;
  }

  @Override
  public void acquireLock(AcquireLockRequest request, StreamObserver<AcquireLockReply> response) {
    if (grants) {
      response.onNext(AcquireLockReply.newBuilder().setFencingToken(1).build());
      response.onCompleted();
      return;
    }
    response.onError(Status.UNAVAILABLE.withDescription("connection lost").asRuntimeException());
  }

  @Override
  public void releaseLocks(
      ReleaseLocksRequest request, StreamObserver<ReleaseLocksReply> response) {
    if (failing.getAndDecrement() > 0) {
      response.onError(ErrorTrailer.exception(ErrorCode.INTERNAL, "not now"));
      return;
    }
    released.add(request);
    response.onNext(ReleaseLocksReply.getDefaultInstance());
    response.onCompleted();
  }
}
