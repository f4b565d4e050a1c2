package io.skerry.storage.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.transport.net.Congestion;
import io.skerry.transport.net.Sockets;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Makes a connection's congestion state available to its client-streaming calls through the gRPC
/// context.
public final class CongestionInterceptor implements ServerInterceptor {
  /// Defaults to an uncongested connection if this interceptor is not installed.
  static final Context.Key<Congestion> CONGESTION =
      Context.keyWithDefault("congestion", new Congestion());

  private final Map<SocketAddress, Congestion> connections = new ConcurrentHashMap<>();

  /// Registers a connection until it closes. Call once per connection.
  public void register(Sockets.Opened opened) {
    SocketAddress remote = opened.channel().remoteAddress();
    connections.put(remote, opened.congestion());
    var _ =
        opened
            .channel()
            .closeFuture()
            .addListener(_ -> connections.remove(remote, opened.congestion()));
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    Optional<Congestion> congestion =
        call.getMethodDescriptor().getType().clientSendsOneMessage()
            ? Optional.empty()
            : Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .map(connections::get);
    return congestion.isEmpty()
        ? next.startCall(call, headers)
        : Contexts.interceptCall(
            Context.current().withValue(CONGESTION, congestion.get()), call, headers, next);
  }
}
