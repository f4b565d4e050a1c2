package io.skerry.transport.limit;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.net.Sockets;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.PeerIdentity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/// The authenticated connections of one port. Bounds the connections of users and the memory held
/// through them. All certificates of a user count together; servers and administrators are exempt.
/// Thread-safe.
public final class ServerConnections {
  /// Sweeps before a connection is closed. Until then its calls can fail with the reason, and a
  /// call that revokes its own certificate gets its response.
  private static final int GRACE_SWEEPS = 6;

  private static final long GOAWAY_SECONDS = 2;

  /// Connections over the limit that stay open briefly, so that their clients learn the reason.
  private static final int MAX_REFUSED = 64;

  private static final int PLENTIFUL_DIVISOR = 16;

  private final Map<Channel, Peer> open = new ConcurrentHashMap<>();
  private final FairShareLimit refused =
      new FairShareLimit("refused connections", MAX_REFUSED, (limit, user) -> {});
  private final FairShareLimit connections;
  private final FairShareLimit memory;
  private final Limits limits;
  private final Function<PeerCertificate, Executor> callExecutor;
  private volatile Predicate<PeerCertificate> lastSweep = certificate -> false;

  private record Peer(PeerCertificate certificate, AtomicInteger invalidSweeps) {}

  /// The limits of one port.
  ///
  /// @param connections total for all users
  /// @param memoryBytes total of heap and direct memory for all users
  /// @param requestBytes maximum size of one message from a user
  public record Limits(long connections, long memoryBytes, long requestBytes) {}

  /// @param callExecutor returns the executor in whose queue a peer's calls wait to start
  public ServerConnections(
      Limits limits, LimitListener listener, Function<PeerCertificate, Executor> callExecutor) {
    this.connections = new FairShareLimit("connections", limits.connections(), listener);
    this.memory = new FairShareLimit("memory", limits.memoryBytes(), listener);
    this.limits = limits;
    this.callExecutor = callExecutor;
  }

  /// Builds a server with accounting as its outermost interceptor, followed by the version check.
  /// Compressed requests are rejected, because their size is unknown.
  ///
  /// @param builder its channels must pass their connections to [#accept]
  public Server build(NettyServerBuilder builder) {
    AccountingInterceptor accounting = new AccountingInterceptor();
    return builder
        .decompressorRegistry(
            DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, /* advertised= */ false))
        .addStreamTracerFactory(accounting)
        .intercept(VersionCheck.INSTANCE)
        .intercept(accounting)
        .build();
  }

  /// Tracks a connection that was just accepted, from the end of its TLS handshake.
  public void accept(Channel channel) {
    PartialFrameMeter records = PartialFrameMeter.forTls();
    channel
        .pipeline()
        .addLast(
            records, new HandshakeObserver(certificate -> register(channel, certificate, records)));
  }

  private void register(Channel channel, PeerCertificate certificate, PartialFrameMeter records) {
    open.put(channel, new Peer(certificate, new AtomicInteger()));
    channel.closeFuture().addListener(closed -> open.remove(channel));
    boolean invalid = lastSweep.test(certificate);
    if (!invalid && certificate.identity().filter(it -> !it.role().isLimited()).isPresent()) {
      channel.pipeline().remove(records);
      return;
    }
    // A stolen certificate must not use up the share of a user who has rejoined.
    String user =
        certificate.identity().map(PeerIdentity::name).orElse("")
            + certificate.limitSuffix()
            + (invalid ? " (revoked)" : "");
    UserConnection connection = new UserConnection(channel, user, memory);
    records.chargeTo(connection);
    installMeters(channel.pipeline(), connection, callExecutor.apply(certificate));
    admit(channel, connection);
  }

  private void installMeters(ChannelPipeline pipeline, UserConnection connection, Executor calls) {
    Http2ConnectionHandler http2 = pipeline.get(Http2ConnectionHandler.class);
    String name = pipeline.context(http2).name();
    PartialFrameMeter frames = PartialFrameMeter.forHttp2();
    frames.chargeTo(connection);
    pipeline
        .addBefore(name, null, frames)
        .addBefore(name, null, new UnsentBytesMeter(connection))
        .addAfter(name, null, new UnsentBytesMeter(connection));
    new StreamMeter(connection, http2, this).install(calls);
  }

  private void admit(Channel channel, UserConnection connection) {
    if (connections.tryAcquire(connection)) {
      channel.closeFuture().addListener(closed -> connections.add(connection, -1));
      return;
    }
    connection.refuseCalls(connections.refusal(connection.user()));
    refused.add(connection, 1);
    channel.closeFuture().addListener(closed -> refused.add(connection, -1));
    Future<?> unused =
        channel.eventLoop().schedule(() -> shutDown(channel), GOAWAY_SECONDS, TimeUnit.SECONDS);
  }

  Limits limits() {
    return limits;
  }

  boolean isMemoryPlentiful() {
    return memory.used() < limits.memoryBytes() / PLENTIFUL_DIVISOR;
  }

  /// Closes the connections, idle or not, whose certificates have been invalid for a few sweeps.
  /// Call once per second. The peer can reconnect, so interceptors must also reject its calls,
  /// which tells it the reason.
  ///
  /// @param isInvalid must be thread-safe and must not block
  public void sweep(Predicate<PeerCertificate> isInvalid) {
    lastSweep = isInvalid;
    open.forEach((channel, peer) -> {
      if (isInvalid.test(peer.certificate())
          && peer.invalidSweeps().getAndIncrement() == GRACE_SWEEPS) {
        shutDown(channel);
      }
    });
  }

  /// Sends GOAWAY, and closes the socket shortly afterwards even if the peer ignores it.
  private static void shutDown(Channel channel) {
    ChannelFuture unused = channel.close();
    Future<?> unusedTimer =
        channel
            .eventLoop()
            .schedule(() -> Sockets.forceClose(channel), GOAWAY_SECONDS, TimeUnit.SECONDS);
  }
}
