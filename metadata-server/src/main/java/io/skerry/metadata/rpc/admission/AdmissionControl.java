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
import io.skerry.proto.types.Role;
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
  private final Map<String, PerUserPermits> apart =
      Map.of(
          SessionServiceGrpc.getDelegateMethod().getFullMethodName(), streams,
          CallServiceGrpc.getCallsMethod().getFullMethodName(), streams,
          FeedServiceGrpc.getFollowMethod().getFullMethodName(), streams,
          LockServiceGrpc.getAwaitLockMethod().getFullMethodName(),
              new PerUserPermits(LockWaiters.MAX_WAITS));

  public AdmissionControl(int maxCalls) {
    this.calls = new PerUserPermits(maxCalls);
  }

  /// Returns the number of calls in progress, excluding streams and long polls.
  public int calls() {
    return (int) calls.taken();
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    if (AuthorizationInterceptor.RAFT_SERVICE.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    PerUserPermits places =
        apart.getOrDefault(call.getMethodDescriptor().getFullMethodName(), calls);
    Optional<String> user = user(call);
    if (!places.take(user, 1)) {
      return ErrorTrailer.refuse(
          call, ErrorCode.BUSY, "this metadata server has too many requests in progress");
    }
    Counted<A, B> counted = new Counted<>(call, () -> places.giveBack(user, 1));
    return new Ending<>(next.startCall(counted, headers), counted::end);
  }

  /// Returns the user that the call is charged to: empty for servers and administrators, and the
  /// remote host for a caller without a certificate.
  private static Optional<String> user(ServerCall<?, ?> call) {
    @Nullable PeerIdentity identity = PeerIdentity.CALLER.get();
    if (identity != null) {
      return identity.role() == Role.USER ? Optional.of(identity.name()) : Optional.empty();
    }
    @Nullable SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return Optional.of(from instanceof InetSocketAddress machine ? machine.getHostString() : "");
  }

  /// Releases the permit when the call is closed.
  private static final class Counted<A, B> extends SimpleForwardingServerCall<A, B> {
    private final Runnable giveBack;
    private final AtomicBoolean open = new AtomicBoolean(true);

    Counted(ServerCall<A, B> call, Runnable giveBack) {
      super(call);
      this.giveBack = giveBack;
    }

    void end() {
      if (open.compareAndSet(true, false)) {
        giveBack.run();
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end();
      super.close(status, trailers);
    }
  }

  /// Releases the permit when the call is cancelled.
  private static final class Ending<A> extends SimpleForwardingServerCallListener<A> {
    private final Runnable end;

    Ending(ServerCall.Listener<A> listener, Runnable end) {
      super(listener);
      this.end = end;
    }

    @Override
    public void onCancel() {
      end.run();
      super.onCancel();
    }
  }
}
