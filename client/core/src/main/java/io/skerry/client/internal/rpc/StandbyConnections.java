package io.skerry.client.internal.rpc;

import io.skerry.client.internal.transport.ChannelPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps a busy client connected to the metadata servers that do not lead, so that a new leader
/// does not begin with the handshakes of all who wait for it (ADR 0113).
final class StandbyConnections {
  /// Who makes fewer calls would hardly notice a handshake, and costs no further connection.
  static final int CALLS = 100;

  /// A server that is down is tried no more often.
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ChannelPool channels;
  private final ServerDiscovery servers;
  private final AtomicLong calls = new AtomicLong();
  private volatile long restedAtNanos = System.nanoTime();

  StandbyConnections(ChannelPool channels, ServerDiscovery servers) {
    this.channels = channels;
    this.servers = servers;
  }

  /// A leader has answered a call. Waits for no connection and never fails.
  void answered() {
    if (calls.incrementAndGet() % CALLS != 0 || System.nanoTime() - restedAtNanos < 0) {
      return;
    }
    restedAtNanos = System.nanoTime() + REST_NANOS;
    for (String server : servers.all()) {
      try {
        channels.metadata(server).connect();
      } catch (IllegalStateException | IllegalArgumentException e) {
        // The client is being closed, or the address is none: who needs that server is told.
      }
    }
  }
}
