package io.skerry.testkit.support;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.MethodDescriptor;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.net.ProtocolVersion;
import io.skerry.transport.net.Sockets;
import io.skerry.transport.security.ServerNames;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// An authenticated connection that sends arbitrary HTTP/2 frames and never reads its socket.
/// Writes are dropped once the server has closed it.
public final class RawHttp2Connection implements AutoCloseable {
  private static final int FRAME_BYTES = 16 << 10;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  private final Channel channel;
  private int stream = -1;

  /// @param loop an NIO event loop
  public RawHttp2Connection(EventLoopGroup loop, SslContext context, Role server, String address) {
    HostPort port = HostPort.parse(address);
    SslHandler tls =
        context.newHandler(ByteBufAllocator.DEFAULT, ServerNames.ofRole(server), port.port());
    channel =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false)
            .handler(tls)
            .connect(port.socketAddress())
            .syncUninterruptibly()
            .channel();
    tls.handshakeFuture().syncUninterruptibly();
    // Netty otherwise resumes reading when a read yields no plaintext.
    channel
        .pipeline()
        .addFirst(
            new ChannelDuplexHandler() {
              @Override
              public void read(ChannelHandlerContext unused) {}

              @Override
              public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
                Sockets.forceClose(channel);
              }
            });
    var _ = channel.write(Http2CodecUtil.connectionPrefaceBuf());
    frame(Http2FrameTypes.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
    frame(Http2FrameTypes.SETTINGS, 1, 0, Unpooled.EMPTY_BUFFER);
    frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, Unpooled.copyInt(1 << 30));
  }

  /// Starts a stream, to which the other methods then apply.
  public RawHttp2Connection start(MethodDescriptor<?, ?> method) {
    ByteBuf block = Unpooled.buffer();
    for (String header :
        List.of(
            ":method=POST",
            ":scheme=https",
            ":path=/" + method.getFullMethodName(),
            "content-type=application/grpc",
            ProtocolVersion.HEADER.name() + '=' + ProtocolVersion.CURRENT.text(),
            "te=trailers")) {
      block.writeByte(0); // HPACK literal without indexing
      for (String part : header.split("=", -1)) {
        block.writeByte(part.length()).writeCharSequence(part, US_ASCII);
      }
    }
    stream += 2;
    return frame(Http2FrameTypes.HEADERS, END_HEADERS, stream, block);
  }

  /// Sends a gRPC message that claims to be `missingBytes` longer than it is.
  public RawHttp2Connection send(byte[] message, int missingBytes) {
    ByteBuf bytes =
        Unpooled.buffer().writeByte(0).writeInt(message.length + missingBytes).writeBytes(message);
    while (bytes.isReadable() && channel.isActive()) {
      frame(
          Http2FrameTypes.DATA,
          0,
          stream,
          bytes.readRetainedSlice(Math.min(FRAME_BYTES, bytes.readableBytes())));
    }
    return this;
  }

  public RawHttp2Connection halfClose() {
    return frame(Http2FrameTypes.DATA, END_STREAM, stream, Unpooled.EMPTY_BUFFER);
  }

  public RawHttp2Connection reset() {
    return frame(
        Http2FrameTypes.RST_STREAM, 0, stream, Unpooled.copyInt((int) Http2Error.CANCEL.code()));
  }

  private RawHttp2Connection frame(int type, int flags, int id, ByteBuf payload) {
    var _ =
        channel.write(
            Unpooled.wrappedBuffer(
                Unpooled.buffer()
                    .writeMedium(payload.readableBytes())
                    .writeByte(type)
                    .writeByte(flags)
                    .writeInt(id),
                payload));
    return this;
  }

  /// Waits until the frames have been sent. Returns false if the server has closed the connection.
  public boolean flush() {
    ChannelFuture sent = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
    return sent.awaitUninterruptibly(1, TimeUnit.MINUTES) && sent.isSuccess();
  }

  @Override
  public void close() {
    Sockets.forceClose(channel);
  }
}
