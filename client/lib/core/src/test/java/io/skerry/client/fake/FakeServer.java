package io.skerry.client.fake;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.skerry.proto.rpc.NamespaceServiceGrpc.NamespaceServiceImplBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

/// A gRPC server on a free loopback port.
public final class FakeServer implements AutoCloseable {
  private final Server server;
  private final String address;
  private final AtomicInteger connections = new AtomicInteger();

  public FakeServer(SslContext tls, BindableService... services) throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(tls)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    connections.incrementAndGet();
                    return attributes;
                  }
                });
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

  /// Returns the number of connections accepted so far.
  public int connections() {
    return connections.get();
  }

  public String address() {
    return address;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
