package io.skerry.transport.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Runs against the real kernel, with a peer that never reads.
final class TcpUserTimeoutTest {
  @Test
  void zeroWindowTimesOutOnlyWithoutProgressReports() throws Exception {
    assumeTrue(Epoll.isAvailable(), "needs Linux");
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, Sockets.ioHandlerFactory());
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Channel connection =
          new Bootstrap()
              .group(loops)
              .channel(EpollSocketChannel.class)
              .option(EpollChannelOption.TCP_USER_TIMEOUT, 300)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(peer.getLocalSocketAddress())
              .sync()
              .channel();
      TcpUserTimeout timeout = new TcpUserTimeout(connection);
      Future<?> progressReports =
          loops.scheduleAtFixedRate(timeout::onProgress, 0, 50, TimeUnit.MILLISECONDS);
      loops.submit(timeout::onProgress).get();

      ChannelFuture written = connection.writeAndFlush(Unpooled.wrappedBuffer(new byte[16 << 20]));
      assertFalse(connection.closeFuture().await(2, TimeUnit.SECONDS), written::toString);

      progressReports.cancel(false);
      assertTrue(connection.closeFuture().await(30, TimeUnit.SECONDS));
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    }
  }
}
