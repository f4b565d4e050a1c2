package io.skerry.storage.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.security.PeerIdentity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Limits each user's calls whose request has not fully arrived. gRPC buffers a partial request
/// indefinitely, before any capability check or stream limit applies. Must run after the
/// authorization interceptor.
public final class IncompleteRequestLimiter implements ServerInterceptor {
  private final int maxCalls;
  private final Map<String, Semaphore> users = new ConcurrentHashMap<>();

  public IncompleteRequestLimiter(int maxCalls) {
    this.maxCalls = maxCalls;
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    PeerIdentity caller = PeerIdentity.CALLER.get();
    if (!caller.role().isLimited()) {
      return next.startCall(call, headers);
    }
    Semaphore permits = users.computeIfAbsent(caller.name(), name -> new Semaphore(maxCalls));
    if (!permits.tryAcquire()) {
      return ErrorTrailer.refuse(
          call, ErrorCode.BUSY, "this user has too many incomplete requests");
    }
    boolean unary = call.getMethodDescriptor().getType().clientSendsOneMessage();
    return new ReleasingListener<>(next.startCall(call, headers), permits, unary);
  }

  /// Releases the permit once the request reaches the service. gRPC serializes listener callbacks.
  private static final class ReleasingListener<A> extends SimpleForwardingServerCallListener<A> {
    private final Semaphore permits;
    private final boolean unary;
    private boolean released;

    /// @param unary whether the service receives the message only after the client half-closes
    ReleasingListener(ServerCall.Listener<A> listener, Semaphore permits, boolean unary) {
      super(listener);
      this.permits = permits;
      this.unary = unary;
    }

    private void release() {
      if (!released) {
        released = true;
        permits.release();
      }
    }

    @Override
    public void onMessage(A message) {
      if (!unary) {
        release();
      }
      super.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      release();
      super.onHalfClose();
    }

    @Override
    public void onCancel() {
      release();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      release();
      super.onComplete();
    }
  }
}
