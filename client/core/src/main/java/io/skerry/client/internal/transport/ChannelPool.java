package io.skerry.client.internal.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.net.Congestion;
import io.skerry.transport.net.Sockets;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// The connections of one client: one channel for each address and server name, opened at first
/// use. When the client gets another certificate, calls take new channels; those that are under way
/// end on the old ones.
public final class ChannelPool implements AutoCloseable {
  /// A message is at most one frame of blocks or one page of a listing.
  private static final int MAX_MESSAGE_BYTES = 16 << 20;

  private static final int FLOW_WINDOW_BYTES = 2 << 20;

  /// The longest read of a stream fits into half of it, from where on a window is refilled: so it
  /// takes one round trip, and no word back. What a node may send is bounded by what it was asked.
  private static final int STORAGE_WINDOW_BYTES = 9 << 20;

  private static final int KEEP_ALIVE_SECONDS = 20;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;
  private static final long CLOSE_MILLIS = 1_000;

  /// Each encrypts some gigabytes a second; more of them only make starting and ending slower.
  private static final int MAX_LOOPS = 8;

  /// The client's own: gRPC's shared ones stay in a system call for a second after the last
  /// channel, and a Java that ends waits 0.3 s for a thread that is in one.
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          Math.min(MAX_LOOPS, NettyRuntime.availableProcessors()),
          new DefaultThreadFactory("skerry-client", true),
          Sockets.loops());

  private MutualTls tls;
  private final Map<Target, Connected> open = new HashMap<>();
  private final Map<String, Congestion> congestions = new ConcurrentHashMap<>();

  /// Of the certificate before; closed with the next one.
  private List<Connected> old = List.of();

  private Optional<SslContext> context = Optional.empty();
  private boolean closed;

  public ChannelPool(MutualTls tls) {
    this.tls = tls;
  }

  /// To any metadata server at this address, host:port.
  public MetadataCaller metadata(String address) {
    return connected(new Target(address, ServerNames.ofRole(Role.METADATA), FLOW_WINDOW_BYTES))
        .caller();
  }

  /// To exactly this storage node, wherever it is said to be.
  public ManagedChannel storage(String address, String node) {
    String name = ServerNames.ofNode(Role.STORAGE, node);
    return connected(new Target(address, name, STORAGE_WINDOW_BYTES)).channel();
  }

  /// Of all connections that there have been to a storage node.
  public Congestion congestion(String node) {
    return congestionTo(ServerNames.ofNode(Role.STORAGE, node));
  }

  private Congestion congestionTo(String serverName) {
    return congestions.computeIfAbsent(serverName, any -> new Congestion());
  }

  /// Whether a handshake has failed for the other side's silence, and not its refusal.
  public static boolean unanswered(SSLException failure) {
    return failure instanceof SslHandshakeTimeoutException;
  }

  /// What channels are opened with.
  public synchronized MutualTls tls() {
    return tls;
  }

  /// Opens channels with this certificate from now on.
  synchronized void use(MutualTls next) {
    if (closed || next.equals(tls)) {
      return;
    }
    tls = next;
    context = Optional.empty();
    old.forEach(it -> it.channel().shutdownNow());
    old = List.copyOf(open.values());
    open.clear();
  }

  private synchronized Connected connected(Target target) {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
    Connected known = open.get(target);
    if (known == null) {
      known = connect(target);
      open.put(target, known);
    } else if (known.channel().getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // The pause between attempts is the caller's; gRPC's own grows to minutes.
      known.channel().resetConnectBackoff();
    }
    return known;
  }

  private Connected connect(Target target) {
    EventLoop loop = loops.next();
    Congestion congestion = congestionTo(target.serverName());
    ManagedChannel channel =
        builder(target.address(), target.serverName())
            .flowControlWindow(target.windowBytes())
            .channelFactory(() -> Sockets.client(congestion))
            .withOption(ChannelOption.ALLOCATOR, Sockets.memory())
            .eventLoopGroup(loop)
            .sslContext(tlsContext())
            .build();
    return new Connected(channel, new MetadataCaller(channel, loop));
  }

  private SslContext tlsContext() {
    if (context.isEmpty()) {
      try {
        context = Optional.of(Sockets.tls(tls.clientContext()));
      } catch (SSLException e) {
        throw new IllegalStateException("the certificate or its key cannot be used", e);
      }
    }
    return context.get();
  }

  /// Everything but TLS, which differs between calling and joining.
  static NettyChannelBuilder builder(String address, String serverName) {
    return ChannelResolver.to(address, serverName)
        .intercept(new Detached())
        .directExecutor()
        .disableRetry()
        .flowControlWindow(FLOW_WINDOW_BYTES)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /// Ends all calls, within two seconds.
  @Override
  public void close() {
    List<Connected> all;
    synchronized (this) {
      closed = true;
      all = Stream.concat(open.values().stream(), old.stream()).toList();
      open.clear();
    }
    all.forEach(it -> it.channel().shutdownNow());
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS);
    try {
      for (Connected it : all) {
        if (!it.channel().awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          break;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    loops
        .shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_MILLIS);
  }

  /// An application may call from a gRPC handler of its own. What begins there serves others, too,
  /// and must not end with that handler's call.
  private static final class Detached implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      Context callers = Context.ROOT.attach();
      try {
        return next.newCall(method, options);
      } finally {
        Context.ROOT.detach(callers);
      }
    }
  }

  private record Connected(ManagedChannel channel, MetadataCaller caller) {}

  private record Target(String address, String serverName, int windowBytes) {}
}
