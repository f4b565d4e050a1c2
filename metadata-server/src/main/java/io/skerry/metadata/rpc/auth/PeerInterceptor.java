package io.skerry.metadata.rpc.auth;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.raft.transport.FormatHeader;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.proto.rpc.PeerServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.security.PeerIdentity;
import java.util.Optional;

/// Rejects peer calls from metadata servers that were removed or do not support the cluster's
/// format level, and attaches the server list to `UNAVAILABLE` errors. Runs after
/// [AuthorizationInterceptor]. Until [#setPeers] is called, it only enforces the initial format
/// level.
public final class PeerInterceptor implements ServerInterceptor {
  private volatile Optional<Peers> peers = Optional.empty();

  public void setPeers(Peers currentPeers) {
    peers = Optional.of(currentPeers);
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    Optional<Peers> currentPeers = peers;
    String service = call.getMethodDescriptor().getServiceName();
    if (!AuthorizationInterceptor.RAFT_SERVICE.equals(service)
        && !PeerServiceGrpc.SERVICE_NAME.equals(service)) {
      return next.startCall(
          currentPeers.isEmpty() ? call : new ServerHintCall<>(call, currentPeers.get()), headers);
    }
    int level = currentPeers.map(Peers::formatLevel).orElse(FormatLevel.INITIAL);
    Optional<String> reason =
        FormatLevel.incompatibility(level, FormatHeader.of(headers))
            .or(() -> currentPeers.flatMap(PeerInterceptor::removalReason));
    if (reason.isEmpty()) {
      return next.startCall(call, headers);
    }
    return ErrorTrailer.refuse(call, ErrorCode.ROLE_REFUSED, reason.get());
  }

  private static Optional<String> removalReason(Peers currentPeers) {
    return Optional.ofNullable(AuthorizationInterceptor.CALLER.get())
        .map(PeerIdentity::name)
        .filter(currentPeers::isRemoved)
        .map(name -> "metadata server " + name + " was removed from the cluster");
  }

  /// Attaches the server list to `UNAVAILABLE` errors so that the client can try another server.
  private static final class ServerHintCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private final Peers peers;

    ServerHintCall(ServerCall<A, B> call, Peers peers) {
      super(call);
      this.peers = peers;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (status.getCode() == Status.Code.UNAVAILABLE) {
        ErrorTrailer.addServerList(trailers, AdvertisedServers.serverList(peers));
      }
      super.close(status, trailers);
    }
  }
}
