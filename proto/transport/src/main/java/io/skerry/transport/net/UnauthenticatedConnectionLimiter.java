package io.skerry.transport.net;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Limits the number of connections that have not presented a client certificate. Above the limit,
/// closes the oldest connection of the address with the most connections, so that new clients still
/// have time to complete a handshake (ADR 0027). Thread-safe.
final class UnauthenticatedConnectionLimiter {
  /// Allowed without querying the file descriptor limit, which is slow the first time.
  private static final int MIN_LIMIT = 64;

  /// Bounds the memory used by handshakes.
  private static final int MAX_LIMIT = 16_384;

  static final UnauthenticatedConnectionLimiter SHARED =
      new UnauthenticatedConnectionLimiter(UnauthenticatedConnectionLimiter::defaultLimit);

  private final LongSupplier limit;
  private final Map<InetAddress, Origin> origins = new HashMap<>();
  private final NavigableSet<Origin> byConnectionCount =
      new TreeSet<>(
          Comparator.<Origin>comparingInt(it -> -it.connections().size())
              .thenComparingLong(Origin::arrival));
  private long arrivals;
  private int count;

  /// @param connections oldest first
  private record Origin(InetAddress address, long arrival, Set<Channel> connections) {}

  UnauthenticatedConnectionLimiter(LongSupplier limit) {
    this.limit = limit;
  }

  private static long defaultLimit() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? Math.min(MAX_LIMIT, unix.getMaxFileDescriptorCount() / 4)
        : MAX_LIMIT;
  }

  /// Returns a handler for one connection. Install it before the TLS handler.
  ChannelHandler newHandler(InetAddress from) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive();
        add(from, context.channel()).ifPresent(Sockets::forceClose);
      }

      @Override
      public void channelRead(ChannelHandlerContext context, Object bytes) {
        context.fireChannelRead(bytes);
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (tls != null && tls.handshakeFuture().isSuccess() && tls.engine().getNeedClientAuth()) {
          remove(from, context.channel());
          context.pipeline().remove(this);
        }
      }

      @Override
      public void channelInactive(ChannelHandlerContext context) {
        remove(from, context.channel());
        context.fireChannelInactive();
      }
    };
  }

  /// Registers a connection and returns the one to evict, if any.
  private synchronized Optional<Channel> add(InetAddress from, Channel connection) {
    update(from, all -> all.add(connection));
    if (count <= MIN_LIMIT || count <= limit.getAsLong()) {
      return Optional.empty();
    }
    Origin origin = byConnectionCount.first();
    Channel oldest = origin.connections().iterator().next();
    remove(origin.address(), oldest);
    return Optional.of(oldest);
  }

  private void remove(InetAddress from, Channel connection) {
    update(from, all -> all.remove(connection));
  }

  private synchronized void update(InetAddress from, Consumer<Set<Channel>> mutation) {
    Origin origin =
        origins.computeIfAbsent(from, any -> new Origin(from, arrivals++, new LinkedHashSet<>()));
    byConnectionCount.remove(origin);
    count -= origin.connections().size();
    mutation.accept(origin.connections());
    count += origin.connections().size();
    if (origin.connections().isEmpty()) {
      origins.remove(from);
    } else {
      byConnectionCount.add(origin);
    }
  }
}
