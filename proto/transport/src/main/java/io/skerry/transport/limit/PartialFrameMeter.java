package io.skerry.transport.limit;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Optional;

/// Measures the buffers that the next handler retains while a length-prefixed frame is incomplete.
/// Confined to the event loop.
final class PartialFrameMeter extends ChannelInboundHandlerAdapter {
  private static final int HTTP2_PREFACE_BYTES = 24;

  private final int headerBytes;
  private final int lengthFrom;
  private final int lengthTo;
  private Optional<UserConnection> connection = Optional.empty();
  private int headerPosition;
  private int length;
  private int remaining;
  private long retained;

  private PartialFrameMeter(int prefaceBytes, int headerBytes, int lengthFrom, int lengthTo) {
    this.remaining = prefaceBytes;
    this.headerBytes = headerBytes;
    this.lengthFrom = lengthFrom;
    this.lengthTo = lengthTo;
  }

  /// See RFC 8446, section 5.1.
  static PartialFrameMeter forTls() {
    return new PartialFrameMeter(0, 5, 3, 5);
  }

  /// See RFC 9113, section 4.1.
  static PartialFrameMeter forHttp2() {
    return new PartialFrameMeter(HTTP2_PREFACE_BYTES, 9, 0, 3);
  }

  void chargeTo(UserConnection owner) {
    connection = Optional.of(owner);
    owner.charge(retained);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      long earlier = advance(bytes) ? 0 : retained;
      setRetained(
          isBetweenFrames()
              ? 0
              : earlier + bytes.capacity() + UserConnection.BUFFER_OVERHEAD_BYTES);
    }
    context.fireChannelRead(message);
  }

  /// Returns whether a frame ends in the buffer.
  private boolean advance(ByteBuf bytes) {
    boolean completed = false;
    int index = bytes.readerIndex();
    while (index < bytes.writerIndex()) {
      if (remaining > 0) {
        int skipped = Math.min(remaining, bytes.writerIndex() - index);
        remaining -= skipped;
        index += skipped;
      } else {
        readHeaderByte(bytes.getUnsignedByte(index++));
      }
      completed |= isBetweenFrames();
    }
    return completed;
  }

  private void readHeaderByte(int value) {
    if (headerPosition >= lengthFrom && headerPosition < lengthTo) {
      length = length << Byte.SIZE | value;
    }
    if (++headerPosition == headerBytes) {
      remaining = length;
      length = 0;
      headerPosition = 0;
    }
  }

  private boolean isBetweenFrames() {
    return remaining == 0 && headerPosition == 0;
  }

  private void setRetained(long bytes) {
    connection.ifPresent(it -> it.charge(bytes - retained));
    retained = bytes;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    setRetained(0);
  }
}
