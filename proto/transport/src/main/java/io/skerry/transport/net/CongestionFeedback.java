package io.skerry.transport.net;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.util.concurrent.TimeUnit;

/// Reports upload congestion from server to client, because a sender cannot observe queuing in
/// intermediate buffers. The reports are HTTP/2 pings, which also keep the connection alive while
/// the client's own keepalive ping is queued behind its data. Confined to the connection's event
/// loop.
final class CongestionFeedback extends Http2FrameListenerDecorator {
  /// Upper 32 bits of a feedback ping (ASCII "slow"). The lower 32 bits are the delay in
  /// milliseconds.
  private static final long MARK = 0x736c6f77;

  private static final long TOLD_FROM_MILLIS = 200;

  private final Http2ConnectionHandler frames;
  private final ChannelHandlerContext own;
  private final Congestion congestion;
  private final TcpUserTimeout timeout;
  private long untoldNanos;

  /// @param http2Context pipeline context of the HTTP/2 handler
  CongestionFeedback(
      Http2ConnectionHandler frames, ChannelHandlerContext own, Congestion congestion) {
    super(frames.decoder().frameListener());
    this.frames = frames;
    this.own = own;
    this.congestion = congestion;
    this.timeout = new TcpUserTimeout(own.channel());
  }

  /// Records a delay of incoming data, and reports it once enough has accumulated.
  void lost(long nanos) {
    // Only servers send feedback, because gRPC servers limit incoming pings. Pings must not pile up
    // for a client that is not reading.
    if (!frames.connection().isServer() || !own.channel().isWritable()) {
      return;
    }
    untoldNanos += nanos;
    long millis = Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(untoldNanos));
    if (millis >= TOLD_FROM_MILLIS) {
      untoldNanos = 0;
      frames
          .encoder()
          .writePing(own, /* ack= */ false, MARK << Integer.SIZE | millis, own.newPromise())
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      own.flush();
    }
  }

  @Override
  public void onPingRead(ChannelHandlerContext context, long ping) throws Http2Exception {
    if (ping >>> Integer.SIZE == MARK && !frames.connection().isServer()) {
      congestion.lose(TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong((int) ping)));
      timeout.moved();
    }
    super.onPingRead(context, ping);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long ping) throws Http2Exception {
    if (ping >>> Integer.SIZE != MARK) {
      super.onPingAckRead(context, ping);
    }
  }
}
