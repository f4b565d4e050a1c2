package io.skerry.transport.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.net.SocketAddress;
import java.util.Optional;

/// Cancels a stream on its next send if the server's host name no longer resolves to the connected
/// address. gRPC uses new addresses only for new calls, but multiplexed-call and Raft streams stay
/// open indefinitely.
record StaleAddressInterceptor(PollingNameResolver resolver) implements ClientInterceptor {
  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    return method.getType().clientSendsOneMessage() ? call : new AddressCheckingCall<>(call);
  }

  private final class AddressCheckingCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private volatile Optional<SocketAddress> remote = Optional.empty();
    private boolean cancelled;

    AddressCheckingCall(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata responseHeaders) {
              remote = Optional.ofNullable(getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
              super.onHeaders(responseHeaders);
            }
          },
          headers);
    }

    @Override
    public void sendMessage(Q message) {
      cancelled |= !remote.map(resolver::resolvesTo).orElse(true);
      if (cancelled) {
        cancel("the server's address has changed", null);
      } else {
        super.sendMessage(message);
      }
    }

    @Override
    public void halfClose() {
      if (!cancelled) {
        super.halfClose();
      }
    }
  }
}
