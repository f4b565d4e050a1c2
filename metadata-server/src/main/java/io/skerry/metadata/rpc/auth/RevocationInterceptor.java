package io.skerry.metadata.rpc.auth;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.rpc.MultiplexedCall;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.PeerCertificate;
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

  private final Set<AbortableCall<?, ?>> openCalls = ConcurrentHashMap.newKeySet();

  /// The snapshot from the last sweep, cached because the event loop must not read the database.
  private volatile Optional<RootGroupSnapshot> rows = Optional.empty();

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    // Multiplexed calls are tracked through their stream; their own contexts are never cancelled.
    if (MultiplexedCall.isStarting() || CurrentCall.identity().role() == Role.METADATA) {
      return next.startCall(call, headers);
    }
    PeerCertificate certificate = PeerCertificate.CURRENT.get();
    Optional<RpcException> reason =
        rows.flatMap(snapshot -> RevocationCheck.check(snapshot, certificate));
    if (reason.isPresent()) {
      return ErrorTrailer.refuse(
          call, reason.get().code(), String.valueOf(reason.get().getMessage()));
    }
    AbortableCall<A, B> abortable = new AbortableCall<>(call, certificate);
    openCalls.add(abortable);
    // gRPC cancels the context when the call ends, whatever the outcome.
    Context.current().addListener(_ -> openCalls.remove(abortable), Runnable::run);
    return next.startCall(abortable, headers);
  }

  /// Aborts calls whose certificates have expired or been revoked. Must be called once per second
  /// from a single thread.
  public void sweep(RootGroupSnapshot snapshot) {
    rows = Optional.of(snapshot);
    Instant now = Instant.now();
    for (AbortableCall<?, ?> call : openCalls) {
      boolean invalid =
          call.certificate.isExpiredForUser(now)
              || RevocationCheck.check(snapshot, call.certificate).isPresent()
              || RevocationCheck.suspension(snapshot, call.certificate).isPresent();
      if (!invalid) {
        call.sweepsSinceInvalid = 0;
      } else if (call.sweepsSinceInvalid++ == GRACE_SWEEPS) {
        call.abort();
      }
    }
  }

  /// Returns whether the certificate was revoked or its server removed. Does not block.
  public static boolean isRevoked(
      RootGroupSnapshot snapshot, Peers peers, PeerCertificate certificate) {
    return certificate
        .identity()
        .filter(it ->
            it.role() == Role.METADATA
                ? peers.isRemoved(it.name())
                : RevocationCheck.check(snapshot, certificate).isPresent())
        .isPresent();
  }

  /// A call that can be aborted without involving its handler.
  private static final class AbortableCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private final PeerCertificate certificate;
    private int sweepsSinceInvalid;
    private boolean closed;

    AbortableCall(ServerCall<A, B> call, PeerCertificate certificate) {
      super(call);
      this.certificate = certificate;
    }

    /// Fails the call like a dropped connection: a mutation may have been applied, and the client
    /// may be able to retry with a newer certificate.
    void abort() {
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
