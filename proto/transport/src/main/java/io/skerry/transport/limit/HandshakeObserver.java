package io.skerry.transport.limit;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.net.Sockets;
import java.util.function.Consumer;

/// Reports a client's certificate after gRPC has installed its HTTP/2 handler and before that
/// handler reads the first frame. Must precede the TLS handler.

final class HandshakeObserver extends ChannelInboundHandlerAdapter {
  private final Consumer<PeerCertificate> onAuthenticated;

  HandshakeObserver(Consumer<PeerCertificate> onAuthenticated) {
    this.onAuthenticated = onAuthenticated;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
    if (tls != null) {
      context.pipeline().addAfter(tls.name(), null, new CompletionHandler()).remove(this);
    }
    context.fireChannelRead(bytes);
  }

  private final class CompletionHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      context.fireUserEventTriggered(event);
      ChannelPipeline pipeline = context.pipeline();
      if (event instanceof SslHandshakeCompletionEvent
          && pipeline.get(Http2ConnectionHandler.class) != null) {
        pipeline.remove(this);
        PeerCertificate.of(pipeline.get(SslHandler.class).engine().getSession())
            .ifPresentOrElse(onAuthenticated, () -> Sockets.forceClose(context.channel()));
      }
    }
  }
}
