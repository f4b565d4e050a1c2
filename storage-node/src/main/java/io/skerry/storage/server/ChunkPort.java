package io.skerry.storage.server;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.runtime.RpcMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.rpc.ChunkCallContext;
import io.skerry.storage.rpc.ChunkServiceEndpoint;
import io.skerry.storage.rpc.CongestionInterceptor;
import io.skerry.storage.rpc.DecodedRequestInterceptor;
import io.skerry.storage.rpc.RequesterInterceptor;
import io.skerry.storage.rpc.RevocationInterceptor;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.MalformedRequests;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.auth.TrustInterceptor;
import io.skerry.transport.limit.ServerConnections;
import io.skerry.transport.net.HeapBudget;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.net.Sockets;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The node's gRPC server, with mutual TLS, authorization and per-peer resource limits.
final class ChunkPort implements AutoCloseable {
  /// Fits one block of maximum size. Kept small because messages are buffered before the sender is
  /// authorized.
  static final int MAX_MESSAGE_BYTES = BlockLayout.MAX_BLOCK_BYTES + (64 << 10);

  private static final int MAX_HEADER_BYTES = 16 << 10;

  /// Budget for enlarged windows. They use direct memory, whose limit equals the heap size.
  private static final long WINDOW_BUDGET_BYTES = HeapBudget.bytes() / 8;

  private static final int MAX_CALLS_PER_CONNECTION = 128;

  private static final long HANDSHAKE_SECONDS = 10;
  private static final long KEEP_ALIVE_SECONDS = 30;

  /// On a slow link, a ping can be queued behind megabytes of blocks.
  private static final long PING_TIMEOUT_SECONDS = 90;

  private static final long IDLE_MINUTES = 10;
  private static final long STOP_SECONDS = 5;

  private final Server server;
  private final EventLoopGroup loops;

  private ChunkPort(Server server, EventLoopGroup loops) {
    this.server = server;
    this.loops = loops;
  }

  record Service(ChunkServiceEndpoint endpoint, RpcMetrics metrics, int eventLoops) {}

  static ChunkPort open(
      StorageConfig config,
      MutualTls tls,
      ChunkCallContext calls,
      Service service,
      ServerConnections connections)
      throws StartRefusedException {
    HostPort listen = config.listen();
    int window = (int) config.writeWindow().bytes();
    FlowControlWindows windows =
        new FlowControlWindows(window, WINDOW_BUDGET_BYTES, System::nanoTime);
    Consumer<Sockets.Opened> onConnect = opened -> windows.register(opened.http2());
    CongestionInterceptor congestion = new CongestionInterceptor();
    EventLoopGroup loops = eventLoops(service.eventLoops());
    try {
      NettyServerBuilder builder =
          NettyServerBuilder.forAddress(listen.socketAddress())
              .sslContext(Sockets.tls(TlsContexts.server(tls)))
              .bossEventLoopGroup(loops)
              .workerEventLoopGroup(loops)
              .channelFactory(() ->
                  Sockets.server(connections::accept, onConnect.andThen(congestion::register)))
              .withChildOption(ChannelOption.ALLOCATOR, Sockets.allocator())
              .executor(Runnable::run) // only looks up the method and selects the call's executor
              .callExecutor(new RequesterInterceptor(calls.pool()))
              .intercept(congestion) // interceptors run last to first
              .intercept(new RequesterInterceptor(calls.pool()))
              .intercept(new DecodedRequestInterceptor())
              .intercept(new RevocationInterceptor(calls.membership()))
              .intercept(new TrustInterceptor(tls))
              .intercept(new AuthorizationInterceptor(config.cluster()))
              .intercept(service.metrics())
              .addService(MalformedRequests.guard(service.endpoint().bindService()))
              .maxInboundMessageSize(MAX_MESSAGE_BYTES)
              .maxInboundMetadataSize(MAX_HEADER_BYTES)
              .flowControlWindow(window)
              .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
              .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
              .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
              .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .permitKeepAliveTime(KEEP_ALIVE_SECONDS / 2, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES);
      return new ChunkPort(connections.build(builder).start(), loops);
    } catch (IOException e) {
      var _ = loops.shutdownGracefully();
      String reason =
          Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse(e.getMessage());
      throw StartRefusedException.portUnavailable(
          listen, "cannot listen on " + listen + ": " + reason, e);
    }
  }

  private static EventLoopGroup eventLoops(int threads) {
    return new MultiThreadIoEventLoopGroup(
        threads, new DefaultThreadFactory("chunk-io", true), Sockets.ioHandlerFactory());
  }

  /// Binds a port briefly, to detect a conflict before any data is opened.
  ///
  /// @throws StartRefusedException if the port cannot be bound
  static void checkAvailable(HostPort listen) throws StartRefusedException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(listen.socketAddress());
    } catch (IOException e) {
      throw StartRefusedException.portUnavailable(
          listen,
          "cannot listen on " + listen + ": " + e.getMessage() + "; no data was modified",
          e);
    }
  }

  /// Cancels all calls at once. [#close] must follow.
  void abort() {
    server.shutdownNow();
  }

  /// Stops accepting calls, waits briefly for those in progress, then cancels them.
  @Override
  public void close() {
    server.shutdown();
    try {
      if (!server.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
    loops
        .shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
  }
}
