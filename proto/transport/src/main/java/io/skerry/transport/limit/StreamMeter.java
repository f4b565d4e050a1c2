package io.skerry.transport.limit;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.net.ProtocolVersion;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

/// Admits the HTTP/2 streams of one connection and charges their requests, before gRPC buffers them
/// or schedules any work. Confined to the event loop.
final class StreamMeter extends Http2FrameListenerDecorator {
  /// Estimated heap cost of a call, including the stack of a waiting virtual thread.
  private static final int CALL_BYTES = 6 << 10;

  private static final int REFUSED_STREAM_BYTES = 1 << 10;

  private static final int MIN_UNCOPIED_BYTES = 128 << 10;
  private static final int MAX_PINNED_FACTOR = 4;

  private final UserConnection connection;
  private final Http2ConnectionHandler http2;
  private final ServerConnections server;
  private final Http2Connection.PropertyKey accountKey;

  StreamMeter(UserConnection connection, Http2ConnectionHandler http2, ServerConnections server) {
    super(http2.decoder().frameListener());
    this.connection = connection;
    this.http2 = http2;
    this.server = server;
    this.accountKey = http2.connection().newKey();
  }

  /// @param calls the executor in whose queue the connection's calls wait to start
  void install(Executor calls) {
    http2.decoder().frameListener(this);
    http2
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                CallAccount account = stream.getProperty(accountKey);
                if (account != null) {
                  account.onStreamClosed(calls);
                }
              }
            });
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    Http2Stream stream = http2.connection().stream(id);
    if (stream.getProperty(accountKey) != null) {
      connection.evict(); // gRPC would start a second call and never end the first
      return;
    }
    Optional<String> refusal = connection.refusal();
    CallAccount account = new CallAccount(Optional.of(connection), server.limits().requestBytes());
    stream.setProperty(accountKey, account);
    if (refusal.isPresent()) {
      account.charge(REFUSED_STREAM_BYTES);
      account.onFinished();
      ChannelFuture unused =
          http2
              .encoder()
              .writeHeaders(
                  context, id, busy(refusal.get()), 0, /* endStream= */ true, context.newPromise());
      return;
    }
    account.charge(CALL_BYTES + 2L * Objects.requireNonNullElse(headers.authority(), "").length());
    CallAccount.STARTING.set(account);
    try {
      super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, last);
    } finally {
      CallAccount.STARTING.remove();
    }
  }

  /// Builds a gRPC "trailers-only" response.
  private static Http2Headers busy(String reason) {
    return new DefaultHttp2Headers()
        .status("200")
        .add("content-type", "application/grpc")
        .addInt("grpc-status", ErrorTrailer.status(ErrorCode.BUSY).value())
        .add("grpc-message", reason)
        .add(ProtocolVersion.HEADER.name(), ProtocolVersion.CURRENT.text())
        .add(ErrorTrailer.NAME, ErrorTrailer.encode(ErrorCode.BUSY, reason));
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    CallAccount account = http2.connection().stream(id).getProperty(accountKey);
    int bytes = data.readableBytes();
    if (account == null || !account.onData(bytes)) {
      return padding;
    }
    if (canRetain(data)) {
      return super.onDataRead(context, id, data, padding, last);
    }
    ByteBuf copy = context.alloc().buffer(bytes, bytes).writeBytes(data);
    try {
      return super.onDataRead(context, id, copy, padding, last);
    } finally {
      copy.release();
    }
  }

  /// A frame is a slice that keeps a larger buffer alive, so a peer could occupy far more than it
  /// is charged for. Only bulk data is spared a copy, and only while memory is plentiful.
  private boolean canRetain(ByteBuf data) {
    ByteBuf whole = Objects.requireNonNullElse(data.unwrap(), data);
    return data.readableBytes() >= MIN_UNCOPIED_BYTES
        && whole.capacity() <= MAX_PINNED_FACTOR * data.readableBytes()
        && server.isMemoryPlentiful();
  }
}
