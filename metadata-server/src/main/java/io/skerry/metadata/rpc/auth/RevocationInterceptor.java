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

/// Leaves no place to a certificate that counts no more. Handlers refuse it, too, but hear nothing
/// of a call that says nothing. Behind the {@link AdmissionControl}, which so learns of what is
/// ended here.
public final class RevocationInterceptor implements ServerInterceptor {
  /// So long a call may wait for its answer still: it may be the one that has revoked.
  private static final int GRACE_SWEEPS = 5;

  private final Set<Watched<?, ?>> open = ConcurrentHashMap.newKeySet();

  /// Of the last sweep: a connection's thread must not read them.
  private volatile Optional<RootGroupSnapshot> rows = Optional.empty();

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    // Of calls that share a stream that is watched; their own contexts never end.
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
    // The context of a call is cancelled however that ends.
    Context.current().addListener(_ -> open.remove(watched), Runnable::run);
    return next.startCall(watched, headers);
  }

  /// Ends the calls whose certificates have ended or were revoked since they began. For one thread,
  /// once a second.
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

  /// A call that may be ended behind the back of its handler.
  private static final class Watched<A, B> extends SimpleForwardingServerCall<A, B> {
    private final PeerCertificate shown;
    private int sweepsSinceEnd;
    private boolean closed;

    Watched(ServerCall<A, B> call, PeerCertificate shown) {
      super(call);
      this.shown = shown;
    }

    /// As if the connection had broken: a change may have been made, and the client may have a
    /// newer certificate by now.
    void cut() {
      close(
          Status.UNAVAILABLE.withDescription("the call's certificate counts no more"),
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
