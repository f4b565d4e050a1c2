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
  private static final long PING_MAGIC = 0x736c6f77;

  private static final long MIN_REPORT_MILLIS = 200;

  private final Http2ConnectionHandler http2;
  private final ChannelHandlerContext http2Context;
  private final Congestion congestion;
  private final TcpUserTimeout timeout;
  private long unreportedNanos;

  /// @param http2Context pipeline context of the HTTP/2 handler
  CongestionFeedback(
      Http2ConnectionHandler http2, ChannelHandlerContext http2Context, Congestion congestion) {
    super(http2.decoder().frameListener());
    this.http2 = http2;
    this.http2Context = http2Context;
    this.congestion = congestion;
    this.timeout = new TcpUserTimeout(http2Context.channel());
  }

  /// Records a delay of incoming data, and reports it once enough has accumulated.
  void onDelay(long nanos) {
    // Only servers send feedback, because gRPC servers limit incoming pings. Pings must not pile up
    // for a client that is not reading.
    if (!http2.connection().isServer() || !http2Context.channel().isWritable()) {
      return;
    }
    unreportedNanos += nanos;
    long millis = Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(unreportedNanos));
    if (millis >= MIN_REPORT_MILLIS) {
      unreportedNanos = 0;
      http2
          .encoder()
          .writePing(
              http2Context,
              /* ack= */ false,
              PING_MAGIC << Integer.SIZE | millis,
              http2Context.newPromise())
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      http2Context.flush();
    }
  }

  @Override
  public void onPingRead(ChannelHandlerContext context, long ping) throws Http2Exception {
    if (ping >>> Integer.SIZE == PING_MAGIC && !http2.connection().isServer()) {
      congestion.recordDelay(TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong((int) ping)));
      timeout.onProgress();
    }
    super.onPingRead(context, ping);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long ping) throws Http2Exception {
    if (ping >>> Integer.SIZE != PING_MAGIC) {
      super.onPingAckRead(context, ping);
    }
  }
}
