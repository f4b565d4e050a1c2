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
  private final LongConsumer onDelay;
  private int headerBytesRead;
  private int length;
  private int remainingInRecord;
  private long arrivedAt;
  private long delayNanos;

  /// @param onDelay receives the delay in nanoseconds when the late bytes arrive
  CongestionMeter(LongSupplier nanoClock, LongConsumer onDelay) {
    this.clock = nanoClock;
    this.onDelay = onDelay;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      recordArrival(bytes.readableBytes());
      trackRecords(bytes);
    }
    context.fireChannelRead(message);
  }

  private void recordArrival(int bytes) {
    long now = clock.getAsLong();
    long waited = remainingInRecord > 0 || headerBytesRead > 0 ? now - arrivedAt : 0;
    arrivedAt = now;
    delayNanos = Math.max(-SLACK_NANOS, delayNanos + waited - bytes * NANOS_PER_BYTE);
    if (delayNanos >= SLACK_NANOS) {
      onDelay.accept(delayNanos);
      delayNanos = 0;
    }
  }

  private void trackRecords(ByteBuf bytes) {
    for (int position = bytes.readerIndex(); position < bytes.writerIndex(); ) {
      if (remainingInRecord == 0) {
        readHeaderByte(bytes.getUnsignedByte(position++));
      } else {
        int skipped = Math.min(remainingInRecord, bytes.writerIndex() - position);
        remainingInRecord -= skipped;
        position += skipped;
      }
    }
  }

  private void readHeaderByte(int next) {
    if (headerBytesRead == 0 && (next < MIN_TYPE || next > MAX_TYPE)) {
      return; // skip an HTTP proxy's response before the first record
    }
    length = (length << Byte.SIZE | next) & 0xffff;
    if (++headerBytesRead == HEADER_BYTES) {
      headerBytesRead = 0;
      remainingInRecord = length;
    }
  }
}
