package io.skerry.transport.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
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
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ResourceLeakDetector;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;

/// Creates Netty channels tuned for bulk transfer. Thread-safe.
///
/// Uses epoll where available, because NIO wakes each event loop twice (ADR 0023). Assembles HTTP/2
/// frames as composite buffers instead of copying, because nearly every data frame spans two TLS
/// output buffers.
public final class Sockets {
  /// Large enough for a message of blocks to fit in one frame and need few system calls (ADR 0022).
  private static final int FRAME_BYTES = 512 << 10;

  /// gRPC sizes the connection window like a single stream's, which limits throughput on
  /// high-latency links. Enlarging it is safe: it is refilled as bytes arrive, and only the stream
  /// windows bound memory.
  private static final int EXTRA_WINDOW_BYTES = 64 << 20;

  private static final WriteBufferWaterMark WRITE_WATER_MARK =
      new WriteBufferWaterMark(FRAME_BYTES / 2, FRAME_BYTES);

  /// Allocator chunk size, as log2 of the page count. With gRPC's 2 MiB chunks, a frame would fill
  /// a quarter of a chunk, and chunks would constantly be freed and reallocated.
  private static final int ALLOCATOR_MAX_ORDER = 10;

  private static final int MAX_ARENAS = 8;

  private static final ByteBufAllocator ALLOCATOR =
      new PooledByteBufAllocator(
          /* preferDirect= */ true,
          arenas(PooledByteBufAllocator.defaultNumHeapArena()),
          arenas(PooledByteBufAllocator.defaultNumDirectArena()),
          PooledByteBufAllocator.defaultPageSize(),
          ALLOCATOR_MAX_ORDER,
          PooledByteBufAllocator.defaultSmallCacheSize(),
          PooledByteBufAllocator.defaultNormalCacheSize(),
          PooledByteBufAllocator.defaultUseCacheForAllThreads());

  static {
    // Leak detection records stack traces and adds a wrapper type to every buffer call site, which
    // hinders JIT inlining. Disable it only in a shaded Netty; the application configures a shared
    // one.
    if (ResourceLeakDetector.class.getName().startsWith("io.skerry.")) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  private Sockets() {}

  /// Halves Netty's default, which assumes chunks of half this size. Each arena retains one chunk.
  private static int arenas(int nettyDefault) {
    return Math.min(MAX_ARENAS, (nettyDefault + 1) / 2);
  }

  /// Adapts a TLS context for [#client] and [#server] channels. Do not use the result with other
  /// channels.
  public static SslContext tls(SslContext context) {
    return new BatchingSslEngine(context);
  }

  /// Returns the shared buffer allocator for these channels.
  public static ByteBufAllocator allocator() {
    return ALLOCATOR;
  }

  /// Returns the I/O handler factory that the event loops of these channels must use.
  public static IoHandlerFactory ioHandlerFactory() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  /// Creates an unconnected client channel.
  ///
  /// @param congestion receives the congestion delays of both directions
  public static Channel client(Congestion congestion) {
    Channel connection = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    configureForBulk(connection, congestion, opened -> {});
    return connection;
  }

  /// A connection that has completed its handshake.
  public record Opened(Channel channel, Http2ConnectionHandler http2, Congestion congestion) {}

  /// Creates an unbound server channel for bulk transfer.
  ///
  /// @param accepted called for each connection before its handshake
  /// @param opened called on each connection's event loop after its handshake
  public static ServerChannel server(Consumer<Channel> accepted, Consumer<Opened> opened) {
    return newServerChannel(accepted.andThen(it -> configureForBulk(it, new Congestion(), opened)));
  }

  /// Creates an unbound server channel for small messages. Uses gRPC's defaults, plus the limit on
  /// unauthenticated connections.
  ///
  /// @param accepted called for each connection before its handshake
  public static ServerChannel plainServer(Consumer<Channel> accepted) {
    return newServerChannel(accepted);
  }

  /// Closes a socket, bypassing the TLS and HTTP/2 handlers, which would wait for the peer.
  public static void forceClose(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    if (first != null) {
      ChannelFuture unused = first.close();
    }
  }

  private static ServerChannel newServerChannel(Consumer<Channel> prepare) {
    ServerChannel serverChannel =
        Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    serverChannel.pipeline().addFirst(new AcceptHandler(prepare));
    return serverChannel;
  }

  private static void configureForBulk(
      Channel connection, Congestion congestion, Consumer<Opened> opened) {
    connection
        .config()
        .setWriteBufferWaterMark(WRITE_WATER_MARK)
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2 << 10, FRAME_BYTES / 2));
    ConnectionTuner tuner = new ConnectionTuner(congestion, opened);
    connection.pipeline().addLast(new CongestionMeter(System::nanoTime, tuner::onDelay), tuner);
  }

  private static final class AcceptHandler extends ChannelInboundHandlerAdapter {

    private final Consumer<Channel> prepare;

    AcceptHandler(Consumer<Channel> prepare) {

      this.prepare = prepare;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      if (connection.remoteAddress() instanceof InetSocketAddress from) {
        connection
            .pipeline()
            .addLast(UnauthenticatedConnectionLimiter.SHARED.newHandler(from.getAddress()));
      }
      prepare.accept(connection);
      context.fireChannelRead(accepted);
    }
  }

  /// Tunes the connection once gRPC adds its HTTP/2 handler after the handshake.
  private static final class ConnectionTuner extends ChannelInboundHandlerAdapter {
    private final Consumer<Opened> opened;
    private final Congestion congestion;
    private Optional<CongestionFeedback> feedback = Optional.empty();

    ConnectionTuner(Congestion congestion, Consumer<Opened> opened) {
      this.congestion = congestion;
      this.opened = opened;
    }

    void onDelay(long nanos) {
      congestion.recordDelay(nanos);
      feedback.ifPresent(it -> it.onDelay(nanos));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Http2Exception {
      Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
      SslHandler tls = context.pipeline().get(SslHandler.class);
      if (tls != null && tls.engine() instanceof ReferenceCountedOpenSslEngine) {
        // Merge buffers until the peer is authenticated: with a composite buffer, a record sent
        // byte by byte takes quadratic time.
        tls.setCumulator(
            http2 == null
                ? ByteToMessageDecoder.MERGE_CUMULATOR
                : ByteToMessageDecoder.COMPOSITE_CUMULATOR);
      }
      if (http2 != null) {
        http2.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        context.pipeline().remove(this);
        ChannelHandlerContext http2Context = context.pipeline().context(http2);
        if (tls != null) {
          context.pipeline().addBefore(http2Context.name(), null, new WrapSizeHandler(tls));
        }
        raiseHttp2Limits(http2, http2Context);
        feedback = Optional.of(new CongestionFeedback(http2, http2Context, congestion));
        http2.decoder().frameListener(feedback.get());
        opened.accept(new Opened(context.channel(), http2, congestion));
      }
      context.fireChannelRead(message);
    }

    private static void raiseHttp2Limits(
        Http2ConnectionHandler http2, ChannelHandlerContext http2Context) throws Http2Exception {
      http2
          .encoder()
          .writeSettings(
              http2Context,
              new Http2Settings().maxFrameSize(FRAME_BYTES),
              http2Context.newPromise())
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      http2
          .decoder()
          .flowController()
          .incrementWindowSize(http2.connection().connectionStream(), EXTRA_WINDOW_BYTES);
    }
  }

  /// Passes large writes to TLS unsplit. By default Netty splits writes into records, each with its
  /// own buffer and promise, which helps to coalesce small messages but is wasteful for blocks.
  private static final class WrapSizeHandler extends ChannelOutboundHandlerAdapter {
    private static final int RECORD_BYTES = 16 << 10;
    private static final int NO_SPLIT = 0;
    private static final int LARGE_WRITE_BYTES = 64 << 10;

    private final SslHandler tls;
    private boolean hasLargeWrite;

    WrapSizeHandler(SslHandler tls) {
      this.tls = tls;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      hasLargeWrite |=
          message instanceof ByteBuf bytes && bytes.readableBytes() >= LARGE_WRITE_BYTES;
      ChannelFuture unused = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      tls.setWrapDataSize(hasLargeWrite ? NO_SPLIT : RECORD_BYTES);
      hasLargeWrite = false;
      context.flush();
    }
  }
}
