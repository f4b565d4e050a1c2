package io.skerry.storage.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Enlarges the HTTP/2 flow control window of long write streams on high-latency links, from a
/// memory budget shared by all connections. Other streams use the default window (ADR 0022).
final class FlowControlWindows {
  static final int LARGE_WINDOW_BYTES = 8 << 20;

  /// A stream counts as long after this many bytes: more than a single-message chunk, and half of
  /// the minimum window.
  static final int LONG_STREAM_BYTES = 512 << 10;

  /// Up to this round-trip time, the minimum window sustains 100 MB/s.
  static final long MAX_NEAR_RTT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Ping acknowledgements queue behind data, so a longer round trip indicates low bandwidth. A
  /// larger window would only add queuing while the writer's receipt timeout runs.
  static final long MAX_FAR_RTT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// Sends window updates as often as for the minimum window, because writers abandon a node that
  /// appears stalled.
  private static final float WINDOW_UPDATE_RATIO =
      1 - (float) LONG_STREAM_BYTES / LARGE_WINDOW_BYTES;

  /// Distinguishes these pings from gRPC's.
  private static final long PING_PAYLOAD = 0x736b65727279L;

  private final int extraBytes;
  private final Semaphore permits;
  private final LongSupplier nanoClock;

  /// @param defaultWindowBytes the initial window of every stream
  /// @param budgetBytes total memory available for enlarging windows
  FlowControlWindows(int defaultWindowBytes, long budgetBytes, LongSupplier nanoClock) {
    this.extraBytes = LARGE_WINDOW_BYTES - defaultWindowBytes;
    this.permits = new Semaphore(extraBytes > 0 ? Math.toIntExact(budgetBytes / extraBytes) : 0);
    this.nanoClock = nanoClock;
  }

  /// Installs the listeners. Call once per connection, on its event loop.
  void register(Http2ConnectionHandler handler) {
    ConnectionListener connectionListener = new ConnectionListener(handler);
    handler.decoder().frameListener(connectionListener);
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                connectionListener.releaseStream(stream);
              }
            });
  }

  /// A busy peer inflates the round-trip time, so every long stream measures it again. `NEAR` is
  /// final.
  private enum Distance {
    UNKNOWN,
    FAR,
    NEAR;

    static Distance of(long roundTripNanos) {
      if (roundTripNanos <= MAX_NEAR_RTT_NANOS) {
        return NEAR;
      }
      return roundTripNanos <= MAX_FAR_RTT_NANOS ? FAR : UNKNOWN;
    }
  }

  private static final class StreamState {
    private long bytes;
    private boolean enlarged;
  }

  /// Tracks the streams and the round-trip time of one connection.
  private final class ConnectionListener extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler handler;
    private final Map<Integer, StreamState> streams = new HashMap<>();
    private Distance distance = Distance.UNKNOWN;
    private OptionalLong pingedAt = OptionalLong.empty();

    ConnectionListener(Http2ConnectionHandler handler) {
      super(handler.decoder().frameListener());
      this.handler = handler;
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
        throws Http2Exception {
      if (distance != Distance.NEAR && !last) {
        countData(context, id, data.readableBytes());
      }
      return super.onDataRead(context, id, data, padding, last);
    }

    private void countData(ChannelHandlerContext context, int id, int bytes) throws Http2Exception {
      StreamState stream = streams.computeIfAbsent(id, _ -> new StreamState());
      boolean wasLong = stream.bytes >= LONG_STREAM_BYTES;
      stream.bytes += bytes;
      if (stream.bytes < LONG_STREAM_BYTES) {
        return;
      }
      if (!wasLong && pingedAt.isEmpty()) {
        pingedAt = OptionalLong.of(nanoClock.getAsLong());
        handler
            .encoder()
            .writePing(context, /* ack= */ false, PING_PAYLOAD, context.newPromise())
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      }
      if (distance == Distance.FAR && !stream.enlarged && permits.tryAcquire()) {
        stream.enlarged = true;
        enlargeWindow(handler.connection().stream(id));
      }
    }

    private void enlargeWindow(Http2Stream stream) throws Http2Exception {
      if (handler.decoder().flowController() instanceof DefaultHttp2LocalFlowController flow) {
        flow.incrementWindowSize(stream, extraBytes);
        flow.windowUpdateRatio(stream, WINDOW_UPDATE_RATIO);
      }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long ping) throws Http2Exception {
      if (ping != PING_PAYLOAD || pingedAt.isEmpty()) {
        super.onPingAckRead(context, ping);
        return;
      }
      long nanos = nanoClock.getAsLong() - pingedAt.getAsLong();
      distance = Distance.of(nanos);
      pingedAt = OptionalLong.empty();
    }

    void releaseStream(Http2Stream closed) {
      StreamState stream = streams.remove(closed.id());
      if (stream != null && stream.enlarged) {
        permits.release();
      }
    }
  }
}
