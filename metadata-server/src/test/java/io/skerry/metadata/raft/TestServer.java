package io.skerry.metadata.raft;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// The Raft layer of a metadata server: a gRPC server with mutual TLS and one replica.
final class TestServer {
  /// Long enough that JVM pauses of a few hundred milliseconds do not cause an election.
  static final int ELECTION_MILLIS = 1_500;

  private final Server server;
  private final RaftTransport transport;
  private final GroupReplica replica;
  private final AtomicReference<Throwable> fatal;

  private TestServer(
      Server server,
      RaftTransport transport,
      GroupReplica replica,
      AtomicReference<Throwable> fatal) {
    this.server = server;
    this.transport = transport;
    this.replica = replica;
    this.fatal = fatal;
  }

  static TestServer start(
      String cluster, MutualTls tls, Path directory, String self, List<String> voters)
      throws IOException {
    RaftTransport transport = new RaftTransport(tls, self, 6);
    int portNumber = Integer.parseInt(self.substring(self.lastIndexOf(':') + 1));
    Server server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), portNumber))
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.server(tls))
            .maxInboundMessageSize(RaftTransport.MAX_MESSAGE_BYTES)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .addService(
                ServerInterceptors.intercept(
                    transport.service(), new AuthorizationInterceptor(cluster)))
            .build()
            .start();
    AtomicReference<Throwable> fatal = new AtomicReference<>();
    GroupSettings settings =
        new GroupSettings(1, cluster, 7, directory, self, voters, ELECTION_MILLIS, fatal::set)
            .withReserve(1 << 20);
    return new TestServer(server, transport, GroupReplica.start(settings, transport), fatal);
  }

  GroupReplica replica() {
    return replica;
  }

  RaftTransport transport() {
    return transport;
  }

  AtomicReference<Throwable> fatal() {
    return fatal;
  }

  void stop() throws InterruptedException {
    replica.close();
    server.shutdownNow();
    transport.close();
    if (!server.awaitTermination(5, TimeUnit.SECONDS)) {
      throw new IllegalStateException("timed out waiting for the gRPC server to stop");
    }
  }
}
