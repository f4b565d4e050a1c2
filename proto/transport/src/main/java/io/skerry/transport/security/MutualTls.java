package io.skerry.transport.security;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Holds a process's private key, certificate chain and cluster CA, and builds its TLS contexts.
/// All use TLS 1.3, with mutual authentication except on the join port. Thread-safe.
public final class MutualTls {
  /// The native provider needs no JIT warm-up, which a short-lived process would never finish.
  private static final SslProvider PROVIDER =
      OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;

  private static final String PROTOCOL = "TLSv1.3";

  /// Applies to the JDK provider only. The native provider's three TLS 1.3 suites are not
  /// configurable.
  private static final List<String> CIPHERS =
      List.of("TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256");

  private final PrivateKey key;
  private final X509Certificate ca;
  private volatile List<X509Certificate> chain;

  /// @param chain certificate chain, leaf first
  /// @param ca the only trust anchor for peer certificates
  public MutualTls(PrivateKey key, List<X509Certificate> chain, X509Certificate ca) {
    this.key = key;
    this.chain = List.copyOf(chain);
    this.ca = ca;
  }

  public PrivateKey key() {
    return key;
  }

  /// Returns the current certificate chain, leaf first.
  public List<X509Certificate> chain() {
    return chain;
  }

  public X509Certificate ca() {
    return ca;
  }

  /// Replaces the certificate chain for future handshakes. It must certify the same key. Open
  /// connections are unaffected.
  public void replaceChain(List<X509Certificate> next) {
    chain = List.copyOf(next);
  }

  /// Builds a server context that requires a client certificate issued by the cluster CA.
  public SslContext serverContext() throws SSLException {
    return finish(
        SslContextBuilder.forServer(new InMemoryTlsKey(key, this::chain))
            .trustManager(ca)
            .clientAuth(ClientAuth.REQUIRE));
  }

  /// Builds the context for the join port, where only the server authenticates. The CA certificate
  /// is appended to the chain, because a joining client knows only its fingerprint.
  public SslContext joinContext() throws SSLException {
    InMemoryTlsKey keyManager =
        new InMemoryTlsKey(key, () -> Stream.concat(chain.stream(), Stream.of(ca)).toList());
    return finish(SslContextBuilder.forServer(keyManager).clientAuth(ClientAuth.NONE));
  }

  /// Builds a client context for connections to the cluster's servers.
  public SslContext clientContext() throws SSLException {
    return finish(
        GrpcSslContexts.forClient()
            .keyManager(new InMemoryTlsKey(key, this::chain))
            .trustManager(ca));
  }

  private static SslContext finish(SslContextBuilder builder) throws SSLException {
    GrpcSslContexts.configure(builder, PROVIDER).protocols(PROTOCOL);
    if (PROVIDER == SslProvider.JDK) {
      builder.ciphers(CIPHERS);
    }
    return builder.build();
  }
}
