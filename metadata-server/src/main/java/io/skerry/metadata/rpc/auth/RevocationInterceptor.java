package io.skerry.metadata.rpc.auth;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.rpc.MultiplexedCall;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerCertificate;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Rejects new calls with a revoked certificate and aborts open calls whose certificate is revoked
/// or expires. Handlers also check revocation, but never see an idle call, which would keep its
/// permit. Runs after [AdmissionControl], so that aborting a call releases the permit.
public final class RevocationInterceptor implements ServerInterceptor {
  /// Number of sweeps before a call is aborted, so that a call that revokes its own certificate
  /// still gets its response.
  private static final int GRACE_SWEEPS = 5;

  private final Set<Watched<?, ?>> open = ConcurrentHashMap.newKeySet();

  /// The snapshot from the last sweep, cached because the event loop must not read the database.
  private volatile Optional<RootGroupSnapshot> rows = Optional.empty();

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    // Multiplexed calls are tracked through their stream; their own contexts are never cancelled.
    if (MultiplexedCall.begins() || RequestResolver.identity().role() == Role.METADATA) {
      return next.startCall(call, headers);
    }
    PeerCertificate shown = PeerCertificate.SHOWN.get();
    Optional<RpcException> reason = rows.flatMap(known -> RevocationCheck.why(known, shown));
    if (reason.isPresent()) {
      return ErrorTrailer.refuse(
          call, reason.get().code(), String.valueOf(reason.get().getMessage()));
    }
    Watched<A, B> watched = new Watched<>(call, shown);
    open.add(watched);
    // gRPC cancels the context when the call ends, whatever the outcome.
    Context.current().addListener(_ -> open.remove(watched), Runnable::run);
    return next.startCall(watched, headers);
  }

  /// Aborts calls whose certificates have expired or been revoked. Must be called once per second
  /// from a single thread.
  public void sweep(RootGroupSnapshot present) {
    rows = Optional.of(present);
    Instant now = Instant.now();
    for (Watched<?, ?> call : open) {
      boolean ended =
          call.shown.lapsed(now) || RevocationCheck.why(present, call.shown).isPresent();
      if (ended && call.sweepsSinceEnd++ == GRACE_SWEEPS) {
        call.cut();
      }
    }
  }

  /// A call that can be aborted without involving its handler.
  private static final class Watched<A, B> extends SimpleForwardingServerCall<A, B> {
    private final PeerCertificate shown;
    private int sweepsSinceEnd;
    private boolean closed;

    Watched(ServerCall<A, B> call, PeerCertificate shown) {
      super(call);
      this.shown = shown;
    }

    /// Fails the call like a dropped connection: a mutation may have been applied, and the client
    /// may be able to retry with a newer certificate.
    void cut() {
      close(
          Status.UNAVAILABLE.withDescription("the client certificate has expired or was revoked"),
          new Metadata());
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!closed) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(B message) {
      if (!closed) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }
  }
}
