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

/// Bounds the calls of each user whose request has not arrived in full. gRPC keeps what has come of
/// it, for as long as its sender likes, before any capability or limit of streams sees the call.
/// Behind the role gate.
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
          call, ErrorCode.BUSY, "too many requests of this user are on their way");
    }
    boolean single = call.getMethodDescriptor().getType().clientSendsOneMessage();
    return new Arriving<>(next.startCall(call, headers), places, single);
  }

  /// Gives the place back when the service has the call in hand. gRPC tells it one thing at a time.
  private static final class Arriving<A> extends SimpleForwardingServerCallListener<A> {
    private final Semaphore places;
    private final boolean single;
    private boolean arrived;

    /// @param single whether the service hears of the message only when no other can follow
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
