package io.skerry.storage.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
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
    if (caller.role() != Role.USER) {
      return next.startCall(call, headers);
    }
    Semaphore places = users.computeIfAbsent(caller.name(), name -> new Semaphore(maxCalls));
    if (!places.tryAcquire()) {
      return ErrorTrailer.refuse(
          call, ErrorCode.BUSY, "this user has too many incomplete requests");
    }
    boolean single = call.getMethodDescriptor().getType().clientSendsOneMessage();
    return new Arriving<>(next.startCall(call, headers), places, single);
  }

  /// Releases the permit once the request reaches the service. gRPC serializes listener callbacks.
  private static final class Arriving<A> extends SimpleForwardingServerCallListener<A> {
    private final Semaphore places;
    private final boolean single;
    private boolean arrived;

    /// @param unary whether the service receives the message only after the client half-closes
    Arriving(ServerCall.Listener<A> listener, Semaphore places, boolean single) {
      super(listener);
      this.places = places;
      this.single = single;
    }

    private void arrived() {
      if (!arrived) {
        arrived = true;
        places.release();
      }
    }

    @Override
    public void onMessage(A message) {
      if (!single) {
        arrived();
      }
      super.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      arrived();
      super.onHalfClose();
    }

    @Override
    public void onCancel() {
      arrived();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      arrived();
      super.onComplete();
    }
  }
}
