package io.skerry.daemon.heartbeat;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.util.concurrent.TimeUnit;

/// Keepalive settings for heartbeat channels and for channels between metadata servers.
public final class HeartbeatChannels {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /// The minimum that gRPC allows.
  private static final int KEEPALIVE_SECONDS = 10;

  /// Timeout for a ping response. gRPC also uses it as `TCP_USER_TIMEOUT` on Linux, so it bounds
  /// how long any byte may remain unacknowledged.
  private static final int KEEPALIVE_TIMEOUT_SECONDS = 4;

  private HeartbeatChannels() {}

  /// Configures the builder so that a silently dropped connection is replaced within one node lease
  /// (ADR 0011).
  public static NettyChannelBuilder withKeepAlive(NettyChannelBuilder channel) {
    return channel
        .disableRetry() // the callers retry, and gRPC's support for it adds to every call's cost
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
  }
}
