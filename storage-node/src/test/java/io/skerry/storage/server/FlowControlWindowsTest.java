package io.skerry.storage.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Simulates HTTP/2 connections in virtual time. The node has enough memory for two large windows.
final class FlowControlWindowsTest {
  private static final int DEFAULT_WINDOW = 1 << 20;
  private static final int LARGE_WINDOW = FlowControlWindows.LARGE_WINDOW_BYTES;
  private static final int CHUNK = 2 << 20;
  private static final long NEAR_RTT = FlowControlWindows.MAX_NEAR_RTT_NANOS;
  private static final long FAR_RTT = 16 * NEAR_RTT;

  private final List<Writer> writers = new ArrayList<>();
  private long now;
  private FlowControlWindows windows =
      new FlowControlWindows(DEFAULT_WINDOW, 2L * (LARGE_WINDOW - DEFAULT_WINDOW), () -> now);

  @AfterEach
  void close() {
    writers.forEach(Writer::disconnect);
  }

  @Test
  void onlyLongHighLatencyStreamsGetLargeWindow() {
    assertEquals(DEFAULT_WINDOW, new Writer(NEAR_RTT).windowAfter(CHUNK));
    assertEquals(
        DEFAULT_WINDOW,
        new Writer(FlowControlWindows.MAX_FAR_RTT_NANOS + 1).windowAfter(CHUNK),
        "low-bandwidth link");
    Writer far = new Writer(FAR_RTT);
    assertEquals(LARGE_WINDOW, far.windowAfter(CHUNK));
    assertEquals(DEFAULT_WINDOW, far.windowAfter(FlowControlWindows.LONG_STREAM_BYTES - 1));
    assertEquals(LARGE_WINDOW, far.windowAfter(FlowControlWindows.LONG_STREAM_BYTES));
  }

  @Test
  void largeWindowIsRefilledAsOftenAsDefault() {
    Writer far = new Writer(FAR_RTT);
    assertEquals(LARGE_WINDOW, far.windowAfter(2 * CHUNK));
    Http2Stream stream = far.client.connection().stream(far.lastStreamId);
    assertTrue(
        far.client.encoder().flowController().windowSize(stream)
            >= LARGE_WINDOW - DEFAULT_WINDOW / 2);
  }

  @Test
  void budgetIsSharedAndReleasedOnCancelOrDisconnect() {
    Writer one = new Writer(FAR_RTT);
    Writer other = new Writer(FAR_RTT);
    assertEquals(LARGE_WINDOW, one.windowAfter(CHUNK));
    assertEquals(LARGE_WINDOW, one.windowAfter(CHUNK));
    assertEquals(DEFAULT_WINDOW, other.windowAfter(CHUNK));
    other.cancelLast();
    one.cancelLast();
    assertEquals(LARGE_WINDOW, other.windowAfter(CHUNK));
    assertEquals(DEFAULT_WINDOW, other.windowAfter(CHUNK));
    one.disconnect();
    assertEquals(LARGE_WINDOW, other.windowAfter(CHUNK));
    assertEquals(DEFAULT_WINDOW, other.windowAfter(CHUNK));
  }

  @Test
  void oneFastRoundTripMarksConnectionAsLowLatency() {
    Writer writer = new Writer(FAR_RTT);
    assertEquals(LARGE_WINDOW, writer.windowAfter(CHUNK));
    writer.cancelLast();
    writer.roundTrip = NEAR_RTT;
    assertEquals(LARGE_WINDOW, writer.windowAfter(CHUNK));
    writer.roundTrip = FAR_RTT;
    assertEquals(DEFAULT_WINDOW, writer.windowAfter(CHUNK));
  }

  @Test
  void configuredLargeWindowIsNotEnlarged() {
    windows = new FlowControlWindows(LARGE_WINDOW, 1L << 30, () -> now);
    assertEquals(DEFAULT_WINDOW, new Writer(FAR_RTT).windowAfter(CHUNK));
  }

  private static Http2ConnectionHandler endpoint(Http2ConnectionHandlerBuilder side) {
    return side.initialSettings(new Http2Settings().initialWindowSize(DEFAULT_WINDOW))
        .frameListener(new Http2FrameAdapter())
        .gracefulShutdownTimeoutMillis(0)
        .build();
  }

  private final class Writer {
    private final Http2ConnectionHandler client =
        endpoint(new Http2ConnectionHandlerBuilder().server(false));
    private final Http2ConnectionHandler server =
        endpoint(new Http2ConnectionHandlerBuilder().server(true));
    private final EmbeddedChannel clientChannel = new EmbeddedChannel(client);
    private final EmbeddedChannel serverChannel = new EmbeddedChannel(server);
    private final ChannelHandlerContext context = clientChannel.pipeline().context(client);
    private long roundTrip;
    private int lastStreamId = 1;

    Writer(long roundTrip) {
      this.roundTrip = roundTrip;
      windows.register(server);
      writers.add(this);
      exchange();
    }

    /// Sends `bytes` on a new stream and returns its window size. The stream stays open.
    int windowAfter(int bytes) {
      lastStreamId += 2;
      var encoder = client.encoder();
      var data = Unpooled.wrappedBuffer(new byte[bytes]);
      var headers = new DefaultHttp2Headers().method("POST").scheme("https").path("/");
      var _ = encoder.writeHeaders(context, lastStreamId, headers, 0, false, context.newPromise());
      var _ = encoder.writeData(context, lastStreamId, data, 0, false, context.newPromise());
      exchange();
      Http2Stream stream = server.connection().stream(lastStreamId);
      return server.decoder().flowController().initialWindowSize(stream);
    }

    void cancelLast() {
      var _ =
          client.resetStream(context, lastStreamId, Http2Error.CANCEL.code(), context.newPromise());
      exchange();
    }

    void disconnect() {
      serverChannel.unsafe().close(serverChannel.newPromise());
      serverChannel.finishAndReleaseAll();
      clientChannel.finishAndReleaseAll();
    }

    private void exchange() {
      clientChannel.flush();
      while (!clientChannel.outboundMessages().isEmpty()) {
        deliver(clientChannel, serverChannel);
        now += roundTrip;
        deliver(serverChannel, clientChannel);
      }
    }

    private static void deliver(EmbeddedChannel source, EmbeddedChannel target) {
      while (!source.outboundMessages().isEmpty()) {
        target.writeInbound(source.outboundMessages().remove());
      }
    }
  }
}
