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

/// Time is lost to a slow line, and to nothing else.
final class CongestionTest {
  private static final int RECORD = 16_405;

  private long nanos;
  private final Congestion congestion = new Congestion(() -> nanos);
  private final EmbeddedChannel connection =
      new EmbeddedChannel(new CongestionMeter(() -> nanos, congestion::recordDelay));

  private void arrive(int records, int pieceBytes, long microsApart) {
    ByteBuf all = Unpooled.buffer();
    for (int i = 0; i < records; i++) {
      all.writeByte(23).writeShort(0x0303).writeShort(RECORD - 5);
      all.writeCharSequence("\27".repeat(RECORD - 5), StandardCharsets.US_ASCII);
    }
    while (all.isReadable()) {
      nanos += 1_000 * microsApart;
      connection.writeInbound(all.readSlice(Math.min(pieceBytes, all.readableBytes())));
    }
  }

  private double lostShare() {
    return (double) congestion.delayNanos() / nanos;
  }

  @Test
  void aLineOfOneMegabyteASecondLosesNineTenths() {
    arrive(100, 1_448, 1_448);
    assertEquals(0.89, lostShare(), 0.02);
    assertTrue(congestion.isCongested());
    nanos += TimeUnit.SECONDS.toNanos(3);
    assertFalse(congestion.isCongested());
  }

  @Test
  void neitherAFastLineNorAPeerThatPausesLosesAnything() {
    connection.writeInbound(
        Unpooled.copiedBuffer("HTTP/1.1 200 OK\r\n\r\n", StandardCharsets.US_ASCII));
    arrive(3, 2, 0);
    arrive(100, 1_448, 100);
    arrive(100, RECORD, 1_000_000);
    assertEquals(0, congestion.delayNanos());
    assertFalse(congestion.isCongested());
  }

  @Test
  void whateverAPeerSaysEveryWaitEnds() {
    for (int i = 0; i < 100; i++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      congestion.recordDelay(TimeUnit.DAYS.toNanos(1));
      congestion.recordDelay(TimeUnit.DAYS.toNanos(1));
    }
    assertEquals(0.99, lostShare(), 1e-6);
  }

  @Test
  void onePauseOfThisProcessIsSoonForgotten() {
    arrive(1, RECORD - 1, 2_000_000);
    nanos += TimeUnit.MILLISECONDS.toNanos(400);
    assertFalse(congestion.isCongested());
  }
}
