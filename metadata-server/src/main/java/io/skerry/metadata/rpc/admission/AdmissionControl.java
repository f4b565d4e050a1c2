package io.skerry.metadata.rpc.admission;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.metadata.coordination.LockWaiters;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.security.AuthorizationInterceptor;
import io.skerry.transport.security.PeerIdentity;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Limits concurrent calls and long-lived streams. Excess calls are rejected with `BUSY` before
/// they do any work; Raft traffic is exempt. Must run after the interceptor that authenticates the
/// caller.
public final class AdmissionControl implements ServerInterceptor {
  private static final int MAX_STREAMS = 20_000;

  private final PerUserPermits calls;
  private final PerUserPermits streams = new PerUserPermits(MAX_STREAMS);

  /// Separate limits, by method name, for streams and long polls.
  private final Map<String, PerUserPermits> longLivedPermits =
      Map.of(
          SessionServiceGrpc.getDelegateMethod().getFullMethodName(), streams,
          CallServiceGrpc.getMultiplexMethod().getFullMethodName(), streams,
          FeedServiceGrpc.getWatchMethod().getFullMethodName(), streams,
          LockServiceGrpc.getAwaitLockMethod().getFullMethodName(),
              new PerUserPermits(LockWaiters.MAX_WAITS));

  public AdmissionControl(int maxCalls) {
    this.calls = new PerUserPermits(maxCalls);
  }

  /// Returns the number of calls in progress, excluding streams and long polls.
  public int activeCalls() {
    return (int) calls.inUse();
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    if (AuthorizationInterceptor.RAFT_SERVICE.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    PerUserPermits permits =
        longLivedPermits.getOrDefault(call.getMethodDescriptor().getFullMethodName(), calls);
    Optional<String> user = user(call);
    if (!permits.tryAcquire(user, 1)) {
      return ErrorTrailer.refuse(
          call, ErrorCode.BUSY, "this metadata server has too many requests in progress");
    }
    ReleasingCall<A, B> admitted = new ReleasingCall<>(call, () -> permits.release(user, 1));
    return new ReleasingListener<>(next.startCall(admitted, headers), admitted::release);
  }

  /// Returns the user that the call is charged to: empty for servers and administrators, and the
  /// remote host for a caller without a certificate.
  private static Optional<String> user(ServerCall<?, ?> call) {
    @Nullable PeerIdentity identity = PeerIdentity.CALLER.get();
    if (identity != null) {
      return identity.role().isLimited() ? Optional.of(identity.name()) : Optional.empty();
    }
    @Nullable SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return Optional.of(remote instanceof InetSocketAddress address ? address.getHostString() : "");
  }

  /// Releases the permit when the call is closed.
  private static final class ReleasingCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private final Runnable releasePermit;
    private final AtomicBoolean open = new AtomicBoolean(true);

    ReleasingCall(ServerCall<A, B> call, Runnable releasePermit) {
      super(call);
      this.releasePermit = releasePermit;
    }

    void release() {
      if (open.compareAndSet(true, false)) {
        releasePermit.run();
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      release();
      super.close(status, trailers);
    }
  }

  /// Releases the permit when the call is cancelled.
  private static final class ReleasingListener<A> extends SimpleForwardingServerCallListener<A> {
    private final Runnable releasePermit;

    ReleasingListener(ServerCall.Listener<A> listener, Runnable releasePermit) {
      super(listener);
      this.releasePermit = releasePermit;
    }

    @Override
    public void onCancel() {
      releasePermit.run();
      super.onCancel();
    }
  }
}
