package io.skerry.transport.net;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Linux's `TCP_USER_TIMEOUT` of one connection, which gRPC sets to find dead peers. It also ends a
/// connection whose window stays shut for so long, as that of a proxy before a thin line does while
/// it passes on what it holds (tcp(7)). On the connection's thread.
final class TcpUserTimeout {
  private static final int NONE = 0;

  private final Channel connection;
  private long movedNanos;

  TcpUserTimeout(Channel connection) {
    this.connection = connection;
  }

  /// The peer says that our bytes arrive: the timeout is off until it has not said so for as long.
  void moved() {
    movedNanos = System.nanoTime();
    Integer millis =
        connection.isOpen()
            ? connection.config().getOption(EpollChannelOption.TCP_USER_TIMEOUT)
            : null;
    if (millis != null && millis != NONE) {
      set(NONE);
      restoreWhenDue(millis);
    }
  }

  private void restoreWhenDue(int millis) {
    long left = TimeUnit.MILLISECONDS.toNanos(millis) - (System.nanoTime() - movedNanos);
    if (left > 0) {
      Future<?> unused =
          connection.eventLoop().schedule(() -> restoreWhenDue(millis), left, TimeUnit.NANOSECONDS);
    } else if (connection.isOpen()) {
      set(millis);
    }
  }

  private void set(int millis) {
    connection.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, millis);
  }
}
