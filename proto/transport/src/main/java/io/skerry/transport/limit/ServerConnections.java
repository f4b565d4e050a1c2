package io.skerry.transport.limit;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.skerry.transport.net.Sockets;
import io.skerry.transport.security.PeerCertificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// The authenticated connections of one port. Thread-safe.
public final class ServerConnections {
  /// Sweeps before a connection is closed. Until then its calls can fail with the reason, and a
  /// call that revokes its own certificate gets its response.
  private static final int GRACE_SWEEPS = 6;

  private static final long GOAWAY_SECONDS = 2;

  private final Map<Channel, Peer> open = new ConcurrentHashMap<>();

  private record Peer(PeerCertificate certificate, AtomicInteger invalidSweeps) {}

  /// Tracks a connection that was just accepted, from the end of its TLS handshake.
  public void accept(Channel channel) {
    channel
        .pipeline()
        .addLast(new HandshakeObserver(certificate -> register(channel, certificate)));
  }

  private void register(Channel channel, PeerCertificate certificate) {
    open.put(channel, new Peer(certificate, new AtomicInteger()));
    channel.closeFuture().addListener(closed -> open.remove(channel));
  }

  /// Closes the connections, idle or not, whose certificates have been invalid for a few sweeps.
  /// Call once per second. The peer can reconnect, so interceptors must also reject its calls,
  /// which tells it the reason.
  ///
  /// @param isInvalid must be thread-safe and must not block
  public void sweep(Predicate<PeerCertificate> isInvalid) {
    open.forEach(
        (channel, peer) -> {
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
