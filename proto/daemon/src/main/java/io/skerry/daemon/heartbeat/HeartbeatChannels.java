package io.skerry.daemon.heartbeat;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.util.concurrent.TimeUnit;

/// Connections on which a server reports to metadata servers, or they talk to each other.
public final class HeartbeatChannels {
  private static final int CONNECT_MILLIS = 2_000;

  /// The least that gRPC allows.
  private static final int PING_AFTER_SECONDS = 10;

  /// For the answer to a ping and, since gRPC makes it Linux's `TCP_USER_TIMEOUT`, for the other
  /// machine's acknowledgement of any byte.
  private static final int SILENCE_SECONDS = 4;

  private HeartbeatChannels() {}

  /// Has a connection that a router has forgotten replaced within the lease of a node (ADR 0131).
  public static NettyChannelBuilder watched(NettyChannelBuilder channel) {
    return channel
        .keepAliveTime(PING_AFTER_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(SILENCE_SECONDS, TimeUnit.SECONDS)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
  }
}
