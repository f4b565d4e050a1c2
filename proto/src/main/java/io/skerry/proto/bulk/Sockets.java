package io.skerry.proto.bulk;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Settings;

/// Connections of our own event loops: by Linux's interface where its library is there, since
/// Java's wakes each loop twice (ADR 0069). HTTP/2 frames are made of the pieces that TLS delivers
/// without copying them together: nearly every frame of a stream of blocks begins in one piece and
/// ends in the next one.
public final class Sockets {
  /// A message of blocks is one frame, written and read with a few system calls (ADR 0080).
  private static final int FRAME_BYTES = 512 << 10;

  /// gRPC gives a connection the window of one stream, which all its streams then share over a long
  /// line. It bounds no memory, since it is refilled as bytes arrive; those of streams do.
  private static final int MORE_WINDOW_BYTES = 64 << 20;

  private static final WriteBufferWaterMark UNWRITTEN =
      new WriteBufferWaterMark(FRAME_BYTES / 2, FRAME_BYTES);

  private Sockets() {}

  /// What the loops of these connections run on.
  public static IoHandlerFactory loops() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  /// A connection that is not open yet.
  public static Channel client() {
    Channel connection = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    gather(connection);
    return connection;
  }

  /// A port that is not bound yet.
  public static ServerChannel server() {
    ServerChannel port =
        Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    port.pipeline().addFirst(new Accepting());
    return port;
  }

  private static void gather(Channel connection) {
    connection
        .config()
        .setWriteBufferWaterMark(UNWRITTEN)
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2 << 10, FRAME_BYTES / 2));
    connection.pipeline().addLast(new Gathering());
  }

  private static final class Accepting extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      gather((Channel) accepted);
      context.fireChannelRead(accepted);
    }
  }

  /// Waits for gRPC's handler, which comes into the pipeline after the handshake.
  private static final class Gathering extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Http2Exception {
      Http2ConnectionHandler frames = context.pipeline().get(Http2ConnectionHandler.class);
      if (frames != null) {
        frames.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        context.pipeline().remove(this);
        widen(frames, context.pipeline().context(frames));
      }
      context.fireChannelRead(message);
    }

    private static void widen(Http2ConnectionHandler frames, ChannelHandlerContext own)
        throws Http2Exception {
      frames
          .encoder()
          .writeSettings(own, new Http2Settings().maxFrameSize(FRAME_BYTES), own.newPromise())
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      frames
          .decoder()
          .flowController()
          .incrementWindowSize(frames.connection().connectionStream(), MORE_WINDOW_BYTES);
    }
  }
}
