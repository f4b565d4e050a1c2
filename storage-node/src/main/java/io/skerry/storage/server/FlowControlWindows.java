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
/// memory budget shared by all connections. Other streams use the default window (ADR 0120).
final class FlowControlWindows {
  static final int WIDE_BYTES = 8 << 20;

  /// A stream counts as long after this many bytes: more than a single-message chunk, and half of
  /// the minimum window.
  static final int LONG_BYTES = 512 << 10;

  /// Up to this round-trip time, the minimum window sustains 100 MB/s.
  static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Ping acknowledgements queue behind data, so a longer round trip indicates low bandwidth. A
  /// larger window would only add queuing while the writer's receipt timeout runs.
  static final long MAX_FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// Sends window updates as often as for the minimum window, because writers abandon a node that
  /// appears stalled.
  private static final float REFILLED_AT = 1 - (float) LONG_BYTES / WIDE_BYTES;

  /// Distinguishes these pings from gRPC's.
  private static final long PING = 0x736b65727279L;

  private final int moreBytes;
  private final Semaphore places;
  private final LongSupplier nanoClock;

  /// @param defaultWindowBytes the initial window of every stream
  /// @param budgetBytes total memory available for enlarging windows
  FlowControlWindows(int usualBytes, long spareBytes, LongSupplier nanoClock) {
    this.moreBytes = WIDE_BYTES - usualBytes;
    this.places = new Semaphore(moreBytes > 0 ? Math.toIntExact(spareBytes / moreBytes) : 0);
    this.nanoClock = nanoClock;
  }

  /// Installs the listeners. Call once per connection, on its event loop.
  void watch(Http2ConnectionHandler frames) {
    Line line = new Line(frames);
    frames.decoder().frameListener(line);
    frames
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                line.closed(stream);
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
      if (roundTripNanos <= NEAR_NANOS) {
        return NEAR;
      }
      return roundTripNanos <= MAX_FAR_NANOS ? FAR : UNKNOWN;
    }
  }

  private static final class Arrivals {
    private long bytes;
    private boolean wide;
  }

  /// Tracks the streams and the round-trip time of one connection.
  private final class Line extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler frames;
    private final Map<Integer, Arrivals> streams = new HashMap<>();
    private Distance distance = Distance.UNKNOWN;
    private OptionalLong pingedAt = OptionalLong.empty();

    Line(Http2ConnectionHandler frames) {
      super(frames.decoder().frameListener());
      this.frames = frames;
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
        throws Http2Exception {
      if (distance != Distance.NEAR && !last) {
        arrived(context, id, data.readableBytes());
      }
      return super.onDataRead(context, id, data, padding, last);
    }

    private void arrived(ChannelHandlerContext context, int id, int bytes) throws Http2Exception {
      Arrivals stream = streams.computeIfAbsent(id, _ -> new Arrivals());
      boolean wasLong = stream.bytes >= LONG_BYTES;
      stream.bytes += bytes;
      if (stream.bytes < LONG_BYTES) {
        return;
      }
      if (!wasLong && pingedAt.isEmpty()) {
        pingedAt = OptionalLong.of(nanoClock.getAsLong());
        frames
            .encoder()
            .writePing(context, /* ack= */ false, PING, context.newPromise())
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      }
      if (distance == Distance.FAR && !stream.wide && places.tryAcquire()) {
        stream.wide = true;
        widen(frames.connection().stream(id));
      }
    }

    private void widen(Http2Stream stream) throws Http2Exception {
      if (frames.decoder().flowController() instanceof DefaultHttp2LocalFlowController flow) {
        flow.incrementWindowSize(stream, moreBytes);
        flow.windowUpdateRatio(stream, REFILLED_AT);
      }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long ping) throws Http2Exception {
      if (ping != PING || pingedAt.isEmpty()) {
        super.onPingAckRead(context, ping);
        return;
      }
      long nanos = nanoClock.getAsLong() - pingedAt.getAsLong();
      distance = Distance.of(nanos);
      pingedAt = OptionalLong.empty();
    }

    void closed(Http2Stream closed) {
      Arrivals stream = streams.remove(closed.id());
      if (stream != null && stream.wide) {
        places.release();
      }
    }
  }
}
