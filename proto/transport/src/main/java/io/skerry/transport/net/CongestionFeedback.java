package io.skerry.transport.net;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.util.concurrent.TimeUnit;

/// A sender does not see its bytes trickle out of the buffers on their way, so a server tells its
/// client what they have lost: in HTTP/2 pings, which every client answers, and takes as a sign of
/// life while its own is stuck behind its blocks. On the connection's thread.
final class CongestionFeedback extends Http2FrameListenerDecorator {
  /// The upper half of such a ping, "slow"; the lower half are milliseconds.
  private static final long MARK = 0x736c6f77;

  private static final long TOLD_FROM_MILLIS = 200;

  private final Http2ConnectionHandler frames;
  private final ChannelHandlerContext own;
  private final Congestion congestion;
  private final TcpUserTimeout timeout;
  private long untoldNanos;

  /// @param own the place of the frames' handler
  CongestionFeedback(
      Http2ConnectionHandler frames, ChannelHandlerContext own, Congestion congestion) {
    super(frames.decoder().frameListener());
    this.frames = frames;
    this.own = own;
    this.congestion = congestion;
    this.timeout = new TcpUserTimeout(own.channel());
  }

  /// Bytes have come so much too late.
  void lost(long nanos) {
    // gRPC's servers bear few pings, and none may pile up for a client that does not read.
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
