package io.skerry.metadata.server;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.proto.rpc.SessionServiceGrpc;
import io.skerry.proto.rpc.StorageMembershipServiceGrpc;
import io.skerry.transport.auth.MalformedRequests;
import io.skerry.transport.auth.Requester;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.limit.FairExecutor;
import io.skerry.transport.limit.ServerConnections;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.net.Sockets;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/// Builds the two gRPC servers: the main port, which requires a client certificate, and the join
/// port.
final class Ports implements AutoCloseable {
  /// Large enough for Raft batches and snapshot blocks.
  private static final int MAX_MESSAGE_BYTES = 64 << 20;

  private static final int MAX_JOIN_MESSAGE_BYTES = 16 << 10;
  private static final int MAX_METADATA_BYTES = 16 << 10;
  private static final int FLOW_WINDOW_BYTES = 1 << 20;
  private static final int MAX_CALLS_PER_CONNECTION = 1_024;
  private static final int MAX_JOIN_CALLS_PER_CONNECTION = 4;
  private static final Duration KEEPALIVE = Duration.ofSeconds(20);
  private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(10);

  /// Minimum interval allowed between a client's keepalive pings.
  private static final Duration KEEPALIVE_PERMITTED = Duration.ofSeconds(5);

  private static final Duration HANDSHAKE = Duration.ofSeconds(10);
  private static final Duration JOIN_CONNECTION_AGE = Duration.ofSeconds(30);

  /// Services whose calls start, and usually finish, on the reader pool, where they must not block.
  private static final Set<String> READER_POOL_SERVICES =
      Set.of(
          NamespaceServiceGrpc.SERVICE_NAME,
          ObjectServiceGrpc.SERVICE_NAME,
          SessionServiceGrpc.SERVICE_NAME,
          LockServiceGrpc.SERVICE_NAME);

  private final EventLoopGroup loops;
  private final MutualTls tls;
  private final Executor handlers;

  /// @param handlers runs calls that may block
  Ports(MutualTls tls, Executor handlers, int eventLoops) {
    this.loops =
        new MultiThreadIoEventLoopGroup(
            eventLoops, new DefaultThreadFactory("port", true), Sockets.ioHandlerFactory());
    this.tls = tls;
    this.handlers = handlers;
  }

  /// Stops the event loops. The caller must shut down the servers first.
  @Override
  public void close() {
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  MutualTls tls() {
    return tls;
  }

  /// The services of the main port.
  ///
  /// @param readers runs calls that block only on the database
  /// @param interceptors outermost first
  /// @param directServices non-blocking services that run on the event loop and are available from
  ///   the start
  record MainServices(
      FairExecutor readers,
      List<ServerInterceptor> interceptors,
      List<ServerServiceDefinition> directServices,
      DeferredServices services) {}

  Server startMain(HostPort listen, ServerConnections connections, MainServices mainServices)
      throws StartRefusedException {
    NettyServerBuilder builder =
        builder(listen, context(tls))
            .channelFactory(() -> Sockets.plainServer(connections::accept))
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .permitKeepAliveWithoutCalls(true)
            .permitKeepAliveTime(KEEPALIVE_PERMITTED.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTime(KEEPALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEPALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .executor(Runnable::run); // only looks up the method and selects the call's executor
    Set<String> directServices =
        mainServices.directServices().stream()
            .map(service -> service.getServiceDescriptor().getName())
            .collect(Collectors.toUnmodifiableSet());
    builder.callExecutor(
        new ServerCallExecutorSupplier() {
          @Override
          public <A, B> Executor getExecutor(ServerCall<A, B> call, Metadata headers) {
            String service = String.valueOf(call.getMethodDescriptor().getServiceName());
            if (directServices.contains(service)) {
              return Runnable::run;
            }
            if (service.equals(StorageMembershipServiceGrpc.SERVICE_NAME)) {
              return startingOnEventLoop(handlers);
            }
            if (!READER_POOL_SERVICES.contains(service)) {
              return handlers;
            }
            String user = Requester.of(call.getAttributes(), headers).user();
            return service.equals(SessionServiceGrpc.SERVICE_NAME)
                ? mainServices.readers().ofRenewals(user)
                : mainServices.readers().of(user);
          }
        });
    // gRPC runs interceptors in reverse order of registration.
    mainServices.interceptors().reversed().forEach(builder::intercept);
    builder
        .addServices(mainServices.directServices())
        .fallbackHandlerRegistry(mainServices.services().guarded());
    return start(connections.build(builder), listen);
  }

  /// Returns an executor for one call. The interceptors run on the event loop, as they do for
  /// direct services, so the request is read without a round trip to another thread.
  private static Executor startingOnEventLoop(Executor later) {
    AtomicBoolean started = new AtomicBoolean();
    return task -> {
      if (started.getAndSet(true)) {
        later.execute(task);
      } else {
        task.run();
      }
    };
  }

  Server startJoin(
      HostPort listen, List<ServerInterceptor> interceptors, ServerServiceDefinition service)
      throws StartRefusedException {
    NettyServerBuilder builder =
        builder(listen, joinContext(tls))
            .channelFactory(() -> Sockets.plainServer(_ -> {}))
            .maxInboundMessageSize(MAX_JOIN_MESSAGE_BYTES)
            .maxConcurrentCallsPerConnection(MAX_JOIN_CALLS_PER_CONNECTION)
            .maxConnectionAge(JOIN_CONNECTION_AGE.toMillis(), TimeUnit.MILLISECONDS)
            .maxConnectionAgeGrace(JOIN_CONNECTION_AGE.toMillis(), TimeUnit.MILLISECONDS)
            .executor(handlers)
            .addService(MalformedRequests.guard(service));
    interceptors.reversed().forEach(builder::intercept);
    return start(builder.intercept(VersionCheck.INSTANCE).build(), listen);
  }

  private NettyServerBuilder builder(HostPort listen, SslContext context) {
    return NettyServerBuilder.forAddress(listen.socketAddress())
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops)
        .sslContext(context)
        .handshakeTimeout(HANDSHAKE.toMillis(), TimeUnit.MILLISECONDS)
        .maxInboundMetadataSize(MAX_METADATA_BYTES)
        .flowControlWindow(FLOW_WINDOW_BYTES);
  }

  private static SslContext context(MutualTls tls) throws StartRefusedException {
    try {
      return TlsContexts.server(tls);
    } catch (SSLException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.CLUSTER,
          "cannot configure TLS: " + e.getMessage(),
          e);
    }
  }

  private static SslContext joinContext(MutualTls tls) throws StartRefusedException {
    try {
      return TlsContexts.join(tls);
    } catch (SSLException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.CLUSTER,
          "cannot configure TLS: " + e.getMessage(),
          e);
    }
  }

  private static Server start(Server server, HostPort listen) throws StartRefusedException {
    try {
      return server.start();
    } catch (IOException e) {
      throw bindError(listen, e);
    }
  }

  /// Binds a port briefly, to detect a conflict before any data is opened.
  ///
  /// @throws StartRefusedException if the port cannot be bound
  static void requireAvailable(HostPort listen) throws StartRefusedException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(listen.socketAddress());
    } catch (IOException e) {
      throw bindError(listen, e);
    }
  }

  static StartRefusedException bindError(HostPort listen, IOException e) {
    Throwable cause = e;
    while (cause != null) {
      if (cause instanceof BindException) {
        return StartRefusedException.portUnavailable(
            listen, "cannot listen on " + listen + ": " + cause.getMessage(), e);
      }
      cause = cause.getCause();
    }
    return StartRefusedException.portUnavailable(
        listen, "cannot listen on " + listen + ": " + e.getMessage(), e);
  }
}
