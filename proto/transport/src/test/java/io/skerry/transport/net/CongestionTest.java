package io.skerry.transport.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests that only a low-bandwidth link counts as congestion.
final class CongestionTest {
  private static final int TLS_RECORD_BYTES = 16_405;

  private long nanos;
  private final Congestion congestion = new Congestion(() -> nanos);
  private final EmbeddedChannel connection =
      new EmbeddedChannel(new CongestionMeter(() -> nanos, congestion::recordDelay));

  private void receive(int records, int segmentBytes, long intervalMicros) {
    ByteBuf all = Unpooled.buffer();
    for (int i = 0; i < records; i++) {
      all.writeByte(23).writeShort(0x0303).writeShort(TLS_RECORD_BYTES - 5);
      all.writeCharSequence("\27".repeat(TLS_RECORD_BYTES - 5), StandardCharsets.US_ASCII);
    }
    while (all.isReadable()) {
      nanos += 1_000 * intervalMicros;
      connection.writeInbound(all.readSlice(Math.min(segmentBytes, all.readableBytes())));
    }
  }

  private double delayFraction() {
    return (double) congestion.delayNanos() / nanos;
  }

  @Test
  void onlyALastingDelaySaturatesTheLink() {
    receive(1, TLS_RECORD_BYTES / 2, 1_000_000); // The sender pauses twice within a record.
    assertTrue(congestion.isCongested());
    assertFalse(congestion.isSaturated());
    receive(100, 1_448, 1_448);
    assertTrue(congestion.isSaturated());
  }

  @Test
  void oneMegabytePerSecondCountsAsNinetyPercentDelay() {
    receive(100, 1_448, 1_448);
    assertEquals(0.89, delayFraction(), 0.02);
    assertTrue(congestion.isCongested());
    nanos += TimeUnit.SECONDS.toNanos(3);
    assertFalse(congestion.isCongested());
  }

  @Test
  void fastLinkAndIdlePeerAddNoDelay() {
    connection.writeInbound(
        Unpooled.copiedBuffer("HTTP/1.1 200 OK\r\n\r\n", StandardCharsets.US_ASCII));
    receive(3, 2, 0);
    receive(100, 1_448, 100);
    receive(100, TLS_RECORD_BYTES, 1_000_000);
    assertEquals(0, congestion.delayNanos());
    assertFalse(congestion.isCongested());
  }

  @Test
  void reportedDelayIsCappedBelowElapsedTime() {
    for (int i = 0; i < 100; i++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      congestion.recordDelay(TimeUnit.DAYS.toNanos(1));
      congestion.recordDelay(TimeUnit.DAYS.toNanos(1));
    }
    assertEquals(0.99, delayFraction(), 1e-6);
  }

  @Test
  void singleProcessPauseDecaysQuickly() {
    receive(1, TLS_RECORD_BYTES - 1, 2_000_000);
    nanos += TimeUnit.MILLISECONDS.toNanos(400);
    assertFalse(congestion.isCongested());
  }
}
