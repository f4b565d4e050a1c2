package io.skerry.client.fake;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.skerry.proto.rpc.NamespaceServiceGrpc.NamespaceServiceImplBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// A gRPC server on a free loopback port.
public final class FakeServer implements AutoCloseable {
  private final Server server;
  private final String address;

  public FakeServer(SslContext tls, BindableService... services) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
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

  @Override
  public void close() {
    server.shutdownNow();
  }
}
