package io.skerry.transport.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Distinguishes a slow link from a slow peer by timing incoming bytes before decryption. A TLS
/// record (RFC 8446, 5.1) is written in one piece, so a gap within a record is caused by the link.
final class CongestionMeter extends ChannelInboundHandlerAdapter {
  /// No delay is counted at 10 MB/s or more. At that rate, each of a connection's 128 possible
  /// calls gets a frame within 5 s.
  private static final long NANOS_PER_BYTE = 100;

  /// Data arrives in bursts. A burst offsets up to this much of the gaps around it.
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int HEADER_BYTES = 5;
  private static final int MIN_TYPE = 20;
  private static final int MAX_TYPE = 23;

  private final LongSupplier clock;
  private final LongConsumer lost;
  private int inHeader;
  private int length;
  private int missing;
  private long arrivedAt;
  private long late;

  /// @param onDelay receives the delay in nanoseconds when the late bytes arrive
  CongestionMeter(LongSupplier nanoClock, LongConsumer lost) {
    this.clock = nanoClock;
    this.lost = lost;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      arrived(bytes.readableBytes());
      follow(bytes);
    }
    context.fireChannelRead(message);
  }

  private void arrived(int bytes) {
    long now = clock.getAsLong();
    long waited = missing > 0 || inHeader > 0 ? now - arrivedAt : 0;
    arrivedAt = now;
    late = Math.max(-SLACK_NANOS, late + waited - bytes * NANOS_PER_BYTE);
    if (late >= SLACK_NANOS) {
      lost.accept(late);
      late = 0;
    }
  }

  private void follow(ByteBuf bytes) {
    for (int at = bytes.readerIndex(); at < bytes.writerIndex(); ) {
      if (missing == 0) {
        header(bytes.getUnsignedByte(at++));
      } else {
        int passed = Math.min(missing, bytes.writerIndex() - at);
        missing -= passed;
        at += passed;
      }
    }
  }

  private void header(int next) {
    if (inHeader == 0 && (next < MIN_TYPE || next > MAX_TYPE)) {
      return; // skip an HTTP proxy's response before the first record
    }
    length = (length << Byte.SIZE | next) & 0xffff;
    if (++inHeader == HEADER_BYTES) {
      inHeader = 0;
      missing = length;
    }
  }
}
