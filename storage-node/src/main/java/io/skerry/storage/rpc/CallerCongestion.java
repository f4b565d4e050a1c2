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
public final class CallerCongestion implements ServerInterceptor {
  /// Defaults to an uncongested connection if this interceptor is not installed.
  static final Context.Key<Congestion> OF_CALL =
      Context.keyWithDefault("congestion", new Congestion());

  private final Map<SocketAddress, Congestion> connections = new ConcurrentHashMap<>();

  /// Registers a connection until it closes. Call once per connection.
  public void watch(Sockets.Opened opened) {
    SocketAddress from = opened.channel().remoteAddress();
    connections.put(from, opened.congestion());
    var _ =
        opened
            .channel()
            .closeFuture()
            .addListener(_ -> connections.remove(from, opened.congestion()));
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    Optional<Congestion> known =
        call.getMethodDescriptor().getType().clientSendsOneMessage()
            ? Optional.empty()
            : Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .map(connections::get);
    return known.isEmpty()
        ? next.startCall(call, headers)
        : Contexts.interceptCall(
            Context.current().withValue(OF_CALL, known.get()), call, headers, next);
  }
}
