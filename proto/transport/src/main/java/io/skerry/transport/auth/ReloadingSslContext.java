package io.skerry.transport.auth;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.skerry.transport.security.MutualTls;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/// Builds a new TLS context whenever the credentials change. Each context has its own session cache
/// and ticket keys, so no session can be resumed across a change.
final class ReloadingSslContext extends SslContext {
  private final Supplier<MutualTls.Credentials> source;
  private final Factory factory;
  private MutualTls.Credentials credentials;
  private SslContext context;

  interface Factory {
    SslContext build(MutualTls.Credentials credentials) throws SSLException;
  }

  ReloadingSslContext(Supplier<MutualTls.Credentials> source, Factory factory) throws SSLException {
    this.source = source;
    this.factory = factory;
    this.credentials = source.get();
    this.context = factory.build(credentials);
  }

  private synchronized SslContext current() {
    MutualTls.Credentials latest = source.get();
    if (!latest.equals(credentials)) {
      try {
        context = factory.build(latest);
      } catch (SSLException e) {
        throw new UncheckedIOException(e);
      }
      credentials = latest;
    }
    return context;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return current().newEngine(allocator, host, port);
  }

  @Override
  protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls) {
    return current().newHandler(allocator);
  }

  @Override
  protected SslHandler newHandler(
      ByteBufAllocator allocator, String host, int port, boolean startTls) {
    return current().newHandler(allocator, host, port);
  }

  @Override
  public boolean isClient() {
    return current().isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return current().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // abstract method that gRPC calls
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current().sessionContext();
  }
}
