package io.skerry.transport.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/// Engines that open all TLS records which have arrived in one call. Netty gives those to its own
/// handlers only; gRPC asks for a bare engine, which like Java's takes one record of 16 KiB at a
/// time, with a buffer of its own and a pass through HTTP/2 for each.
final class BatchingSslEngine extends SslContext {
  private final SslContext context;

  BatchingSslEngine(SslContext context) {
    this.context = context;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator memory) {
    return context.newHandler(memory).engine();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator memory, String host, int port) {
    return context.newHandler(memory, host, port).engine();
  }

  @Override
  public boolean isClient() {
    return context.isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return context.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // abstract, and gRPC asks for it
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return context.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context.sessionContext();
  }
}
