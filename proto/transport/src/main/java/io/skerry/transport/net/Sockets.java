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

  /// Pieces that Netty takes memory in, as a power of two of pages. A stream's frames would fill a
  /// quarter of the two MiB that gRPC sets, and be given back to the system and asked for again all
  /// the time.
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
    // Netty wraps some buffers to find leaks: stack traces, and one more type for the compiler at
    // every call of a buffer. A Netty that we share is the application's to set; a relocated one
    // is ours.
    if (ResourceLeakDetector.class.getName().startsWith("io.skerry.")) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  private Sockets() {}

  /// Each keeps a piece, and Netty reckons with pieces of half the size.
  private static int arenas(int ofNetty) {
    return Math.min(MAX_ARENAS, (ofNetty + 1) / 2);
  }

  /// TLS for these connections, and for no others.
  public static SslContext tls(SslContext context) {
    return new BatchingSslEngine(context);
  }

  /// Where these connections take their buffers from.
  public static ByteBufAllocator memory() {
    return MEMORY;
  }

  /// What the loops of these connections run on.
  public static IoHandlerFactory loops() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  /// A connection that is not open yet.
  ///
  /// @param congestion gets what is lost on it, in either direction
  public static Channel client(Congestion congestion) {
    Channel connection = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    gather(connection, congestion, opened -> {});
    return connection;
  }

  /// A connection whose handshake is over.
  public record Opened(Channel channel, Http2ConnectionHandler frames, Congestion congestion) {}

  /// A port that is not bound yet.
  ///
  /// @param opened told of each connection after its handshake, on its thread
  public static ServerChannel server(Consumer<Opened> opened) {
    return port(accepted -> gather(accepted, new Congestion(), opened));
  }

  /// A port for short messages. Its connections are as gRPC makes them, but for the bound on those
  /// of strangers.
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

  /// Waits for gRPC's handler, which comes into the pipeline after the handshake.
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
        // A stranger who sent a record byte by byte would have all its pieces walked for each.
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

  /// Netty cuts what is written into records before TLS sees it, each with a buffer and a promise
  /// of its own. That gathers short messages, and is a waste for blocks: these go to TLS whole.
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
