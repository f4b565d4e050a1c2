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

/// Both ends of HTTP/2 over lines in virtual time, to a node with memory for two wide windows.
final class FlowControlWindowsTest {
  private static final int USUAL = 1 << 20;
  private static final int WIDE = FlowControlWindows.LARGE_WINDOW_BYTES;
  private static final int CHUNK = 2 << 20;
  private static final long NEAR = FlowControlWindows.MAX_NEAR_RTT_NANOS;
  private static final long FAR = 16 * NEAR;

  private final List<Writer> writers = new ArrayList<>();
  private long now;
  private FlowControlWindows windows =
      new FlowControlWindows(USUAL, 2L * (WIDE - USUAL), () -> now);

  @AfterEach
  void close() {
    writers.forEach(Writer::cut);
  }

  @Test
  void onlyLongStreamsFromFarAwayGetOne() {
    assertEquals(USUAL, new Writer(NEAR).windowAfter(CHUNK));
    assertEquals(
        USUAL, new Writer(FlowControlWindows.MAX_FAR_RTT_NANOS + 1).windowAfter(CHUNK), "thin");
    Writer far = new Writer(FAR);
    assertEquals(WIDE, far.windowAfter(CHUNK));
    assertEquals(USUAL, far.windowAfter(FlowControlWindows.LONG_STREAM_BYTES - 1));
    assertEquals(WIDE, far.windowAfter(FlowControlWindows.LONG_STREAM_BYTES));
  }

  @Test
  void aWideWindowIsRefilledAsOftenAsTheUsualOne() {
    Writer far = new Writer(FAR);
    assertEquals(WIDE, far.windowAfter(2 * CHUNK));
    Http2Stream stream = far.client.connection().stream(far.last);
    assertTrue(far.client.encoder().flowController().windowSize(stream) >= WIDE - USUAL / 2);
  }

  @Test
  void allConnectionsShareTheMemoryAndGiveItBackHoweverStreamsEnd() {
    Writer one = new Writer(FAR);
    Writer other = new Writer(FAR);
    assertEquals(WIDE, one.windowAfter(CHUNK));
    assertEquals(WIDE, one.windowAfter(CHUNK));
    assertEquals(USUAL, other.windowAfter(CHUNK));
    other.cancelLast();
    one.cancelLast();
    assertEquals(WIDE, other.windowAfter(CHUNK));
    assertEquals(USUAL, other.windowAfter(CHUNK));
    one.cut();
    assertEquals(WIDE, other.windowAfter(CHUNK));
    assertEquals(USUAL, other.windowAfter(CHUNK));
  }

  @Test
  void aWriterThatWasOnlyBusyIsNearForGoodAfterOneQuickAnswer() {
    Writer writer = new Writer(FAR);
    assertEquals(WIDE, writer.windowAfter(CHUNK));
    writer.cancelLast();
    writer.roundTrip = NEAR;
    assertEquals(WIDE, writer.windowAfter(CHUNK));
    writer.roundTrip = FAR;
    assertEquals(USUAL, writer.windowAfter(CHUNK));
  }

  @Test
  void nothingIsAddedToWindowsThatAnOperatorHasMadeWide() {
    windows = new FlowControlWindows(WIDE, 1L << 30, () -> now);
    assertEquals(USUAL, new Writer(FAR).windowAfter(CHUNK));
  }

  private static Http2ConnectionHandler end(Http2ConnectionHandlerBuilder side) {
    return side.initialSettings(new Http2Settings().initialWindowSize(USUAL))
        .frameListener(new Http2FrameAdapter())
        .gracefulShutdownTimeoutMillis(0)
        .build();
  }

  private final class Writer {
    private final Http2ConnectionHandler client =
        end(new Http2ConnectionHandlerBuilder().server(false));
    private final Http2ConnectionHandler server =
        end(new Http2ConnectionHandlerBuilder().server(true));
    private final EmbeddedChannel here = new EmbeddedChannel(client);
    private final EmbeddedChannel there = new EmbeddedChannel(server);
    private final ChannelHandlerContext context = here.pipeline().context(client);
    private long roundTrip;
    private int last = 1;

    Writer(long roundTrip) {
      this.roundTrip = roundTrip;
      windows.register(server);
      writers.add(this);
      exchange();
    }

    /// Of a new stream, which stays open.
    int windowAfter(int bytes) {
      last += 2;
      var encoder = client.encoder();
      var data = Unpooled.wrappedBuffer(new byte[bytes]);
      var headers = new DefaultHttp2Headers().method("POST").scheme("https").path("/");
      var _ = encoder.writeHeaders(context, last, headers, 0, false, context.newPromise());
      var _ = encoder.writeData(context, last, data, 0, false, context.newPromise());
      exchange();
      Http2Stream stream = server.connection().stream(last);
      return server.decoder().flowController().initialWindowSize(stream);
    }

    void cancelLast() {
      var _ = client.resetStream(context, last, Http2Error.CANCEL.code(), context.newPromise());
      exchange();
    }

    void cut() {
      there.unsafe().close(there.newPromise());
      there.finishAndReleaseAll();
      here.finishAndReleaseAll();
    }

    private void exchange() {
      here.flush();
      while (!here.outboundMessages().isEmpty()) {
        pass(here, there);
        now += roundTrip;
        pass(there, here);
      }
    }

    private static void pass(EmbeddedChannel source, EmbeddedChannel target) {
      while (!source.outboundMessages().isEmpty()) {
        target.writeInbound(source.outboundMessages().remove());
      }
    }
  }
}
