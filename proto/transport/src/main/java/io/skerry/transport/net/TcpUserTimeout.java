package io.skerry.transport.net;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Suspends a connection's `TCP_USER_TIMEOUT` while data is known to be arriving. gRPC sets this
/// Linux option to detect dead peers, but it also fires when the receive window stays closed
/// (tcp(7)), as it does while a proxy drains its buffer into a low-bandwidth link. Confined to the
/// connection's event loop.
final class TcpUserTimeout {
  private static final int DISABLED = 0;

  private final Channel connection;
  private long lastProgressNanos;

  TcpUserTimeout(Channel connection) {
    this.connection = connection;
  }

  /// Called when the peer confirms progress. Disables the timeout until one timeout period passes
  /// without another confirmation.
  void onProgress() {
    lastProgressNanos = System.nanoTime();
    Integer millis =
        connection.isOpen()
            ? connection.config().getOption(EpollChannelOption.TCP_USER_TIMEOUT)
            : null;
    if (millis != null && millis != DISABLED) {
      set(DISABLED);
      restoreWhenDue(millis);
    }
  }

  private void restoreWhenDue(int millis) {
    long remainingNanos =
        TimeUnit.MILLISECONDS.toNanos(millis) - (System.nanoTime() - lastProgressNanos);
    if (remainingNanos > 0) {
      Future<?> unused =
          connection
              .eventLoop()
              .schedule(() -> restoreWhenDue(millis), remainingNanos, TimeUnit.NANOSECONDS);
    } else if (connection.isOpen()) {
      set(millis);
    }
  }

  private void set(int millis) {
    connection.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, millis);
  }
}
