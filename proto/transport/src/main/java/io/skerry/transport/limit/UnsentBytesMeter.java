package io.skerry.transport.limit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/// Charges outgoing data until the socket has accepted it. One instance follows the HTTP/2 handler,
/// where messages wait for flow control, and one precedes it, where frames of any type wait for the
/// socket. Confined to the event loop.
final class UnsentBytesMeter extends ChannelOutboundHandlerAdapter {
  private final UserConnection connection;

  UnsentBytesMeter(UserConnection connection) {
    this.connection = connection;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    long bytes = UserConnection.BUFFER_OVERHEAD_BYTES + size(message);
    connection.charge(bytes);
    context.write(message, promise.unvoid()).addListener(done -> connection.charge(-bytes));
  }

  private static long size(Object message) {
    if (message instanceof ByteBufHolder command) {
      return command.content().capacity();
    }
    return message instanceof ByteBuf frame ? frame.readableBytes() : 0;
  }
}
