package io.skerry.client.fake;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.skerry.proto.rpc.NamespaceServiceGrpc.NamespaceServiceImplBase;
import io.skerry.transport.net.ProtocolVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// A gRPC server on a free loopback port.
public final class FakeServer implements AutoCloseable {
  private final Server server;
  private final String address;
  private volatile String version = ProtocolVersion.CURRENT.text();

  public FakeServer(SslContext tls, BindableService... services) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .intercept(new AnnouncedVersion())
            .sslContext(tls);
    for (BindableService service : services) {
      builder.addService(service);
      if (service instanceof NamespaceServiceImplBase) {
        // A call service later in the list replaces this one.
        builder.addService(new FakeCallService(service.bindService()));
      }
    }
    server = builder.build().start();
    address = "127.0.0.1:" + server.getPort();
  }

  public String address() {
    return address;
  }

  /// Replaces the version header of later responses; empty omits it.
  public void announce(String text) {
    version = text;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private final class AnnouncedVersion implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata response) {
              super.sendHeaders(withVersion(response));
            }

            @Override
            public void close(Status status, Metadata trailers) {
              super.close(status, withVersion(trailers));
            }
          },
          headers);
    }

    private Metadata withVersion(Metadata headers) {
      headers.discardAll(ProtocolVersion.HEADER);
      if (!version.isEmpty()) {
        headers.put(ProtocolVersion.HEADER, version);
      }
      return headers;
    }
  }
}
