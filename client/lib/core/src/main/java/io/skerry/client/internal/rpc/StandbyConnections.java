package io.skerry.client.internal.rpc;

import io.skerry.client.internal.transport.ChannelPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps a busy client connected to the followers, so that a new leader is not flooded with TLS
/// handshakes after a failover (ADR 0003).
final class StandbyConnections {
  /// Calls between connection checks. A client with fewer calls opens no extra connections.
  static final int CALLS_PER_CHECK = 100;

  /// Minimum interval between attempts to connect to a server that is down.
  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ChannelPool channels;
  private final ServerDiscovery servers;
  private final AtomicLong calls = new AtomicLong();
  private volatile long nextCheckNanos = System.nanoTime();

  StandbyConnections(ChannelPool channels, ServerDiscovery servers) {
    this.channels = channels;
    this.servers = servers;
  }

  /// Records a leader response. Never blocks or throws.
  void onResponse() {
    if (calls.incrementAndGet() % CALLS_PER_CHECK != 0 || System.nanoTime() - nextCheckNanos < 0) {
      return;
    }
    nextCheckNanos = System.nanoTime() + MIN_INTERVAL_NANOS;
    for (String server : servers.all()) {
      try {
        channels.metadata(server).connect();
      } catch (IllegalStateException | IllegalArgumentException e) {
        // The client is closing or the address is invalid. A request to that server would report
        // it.
      }
    }
  }
}
