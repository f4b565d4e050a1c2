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
/// Uses epoll where available, because NIO wakes each event loop twice (ADR 0069). Assembles HTTP/2
/// frames as composite buffers instead of copying, because nearly every data frame spans two TLS
/// output buffers.
public final class Sockets {
  /// Large enough for a message of blocks to fit in one frame and need few system calls (ADR 0080).
  private static final int FRAME_BYTES = 512 << 10;

  /// gRPC sizes the connection window like a single stream's, which limits throughput on
  /// high-latency links. Enlarging it is safe: it is refilled as bytes arrive, and only the stream
  /// windows bound memory.
  private static final int MORE_WINDOW_BYTES = 64 << 20;

  private static final WriteBufferWaterMark UNWRITTEN =
      new WriteBufferWaterMark(FRAME_BYTES / 2, FRAME_BYTES);

  /// Allocator chunk size, as log2 of the page count. With gRPC's 2 MiB chunks, a frame would fill
  /// a quarter of a chunk, and chunks would constantly be freed and reallocated.
  private static final int MEMORY_ORDER = 10;

  private static final int MAX_ARENAS = 8;

  private static final ByteBufAllocator MEMORY =
      new PooledByteBufAllocator(
          /* preferDirect= */ true,
          arenas(PooledByteBufAllocator.defaultNumHeapArena()),
          arenas(PooledByteBufAllocator.defaultNumDirectArena()),
          PooledByteBufAllocator.defaultPageSize(),
          MEMORY_ORDER,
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
  private static int arenas(int ofNetty) {
    return Math.min(MAX_ARENAS, (ofNetty + 1) / 2);
  }

  /// Adapts a TLS context for [#client] and [#server] channels. Do not use the result with other
  /// channels.
  public static SslContext tls(SslContext context) {
    return new BatchingSslEngine(context);
  }

  /// Returns the shared buffer allocator for these channels.
  public static ByteBufAllocator memory() {
    return MEMORY;
  }

  /// Returns the I/O handler factory that the event loops of these channels must use.
  public static IoHandlerFactory loops() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  /// Creates an unconnected client channel.
  ///
  /// @param congestion receives the congestion delays of both directions
  public static Channel client(Congestion congestion) {
    Channel connection = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    gather(connection, congestion, opened -> {});
    return connection;
  }

  /// A connection that has completed its handshake.
  public record Opened(Channel channel, Http2ConnectionHandler frames, Congestion congestion) {}

  /// Creates an unbound server channel for bulk transfer.
  ///
  /// @param opened called on each connection's event loop after its handshake
  public static ServerChannel server(Consumer<Opened> opened) {
    return port(accepted -> gather(accepted, new Congestion(), opened));
  }

  /// Creates an unbound server channel for small messages. Uses gRPC's defaults, plus the limit on
  /// unauthenticated connections.
  public static ServerChannel plainServer() {
    return port(accepted -> {});
  }

  private static ServerChannel port(Consumer<Channel> prepare) {
    ServerChannel port =
        Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    port.pipeline().addFirst(new Accepting(prepare));
    return port;
  }

  private static void gather(Channel connection, Congestion congestion, Consumer<Opened> opened) {
    connection
        .config()
        .setWriteBufferWaterMark(UNWRITTEN)
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2 << 10, FRAME_BYTES / 2));
    Gathering gathering = new Gathering(congestion, opened);
    connection
        .pipeline()
        .addLast(new CongestionMeter(System::nanoTime, gathering::lost), gathering);
  }

  private static final class Accepting extends ChannelInboundHandlerAdapter {

    private final Consumer<Channel> prepare;

    Accepting(Consumer<Channel> prepare) {

      this.prepare = prepare;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      if (connection.remoteAddress() instanceof InetSocketAddress from) {
        connection
            .pipeline()
            .addLast(UnauthenticatedConnectionLimiter.OF_PROCESS.watch(from.getAddress()));
      }
      prepare.accept(connection);
      context.fireChannelRead(accepted);
    }
  }

  /// Tunes the connection once gRPC adds its HTTP/2 handler after the handshake.
  private static final class Gathering extends ChannelInboundHandlerAdapter {
    private final Consumer<Opened> opened;
    private final Congestion congestion;
    private Optional<CongestionFeedback> notes = Optional.empty();

    Gathering(Congestion congestion, Consumer<Opened> opened) {
      this.congestion = congestion;
      this.opened = opened;
    }

    void lost(long nanos) {
      congestion.lose(nanos);
      notes.ifPresent(it -> it.lost(nanos));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Http2Exception {
      Http2ConnectionHandler frames = context.pipeline().get(Http2ConnectionHandler.class);
      SslHandler tls = context.pipeline().get(SslHandler.class);
      if (tls != null && tls.engine() instanceof ReferenceCountedOpenSslEngine) {
        // Merge buffers until the peer is authenticated: with a composite buffer, a record sent
        // byte by byte takes quadratic time.
        tls.setCumulator(
            frames == null
                ? ByteToMessageDecoder.MERGE_CUMULATOR
                : ByteToMessageDecoder.COMPOSITE_CUMULATOR);
      }
      if (frames != null) {
        frames.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        context.pipeline().remove(this);
        ChannelHandlerContext own = context.pipeline().context(frames);
        if (tls != null) {
          context.pipeline().addBefore(own.name(), null, new Wrapping(tls));
        }
        widen(frames, own);
        notes = Optional.of(new CongestionFeedback(frames, own, congestion));
        frames.decoder().frameListener(notes.get());
        opened.accept(new Opened(context.channel(), frames, congestion));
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

  /// Passes large writes to TLS unsplit. By default Netty splits writes into records, each with its
  /// own buffer and promise, which helps to coalesce small messages but is wasteful for blocks.
  private static final class Wrapping extends ChannelOutboundHandlerAdapter {
    private static final int RECORD_BYTES = 16 << 10;
    private static final int UNCUT = 0;
    private static final int UNCUT_FROM_BYTES = 64 << 10;

    private final SslHandler tls;
    private boolean blocks;

    Wrapping(SslHandler tls) {
      this.tls = tls;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      blocks |= message instanceof ByteBuf bytes && bytes.readableBytes() >= UNCUT_FROM_BYTES;
      ChannelFuture unused = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      tls.setWrapDataSize(blocks ? UNCUT : RECORD_BYTES);
      blocks = false;
      context.flush();
    }
  }
}
