package io.skerry.transport.security;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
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

  private final Set<ManagedChannel> channels = Collections.newSetFromMap(new WeakHashMap<>());
  private volatile Credentials credentials;

  record Credentials(
      PrivateKey key, List<X509Certificate> chain, TrustBundle trust, String trustId) {
    Credentials(PrivateKey key, List<X509Certificate> chain, TrustBundle trust) {
      this(
          key,
          List.copyOf(chain),
          trust,
          chain.get(0).getIssuerX500Principal().equals(trust.newest().getSubjectX500Principal())
              ? trust.id()
              : "");
    }
  }

  /// @param chain certificate chain, leaf first
  /// @param ca the only trust anchor for peer certificates
  public MutualTls(PrivateKey key, List<X509Certificate> chain, X509Certificate ca) {
    this(key, chain, new TrustBundle(List.of(ca)));
  }

  /// @param chain certificate chain, leaf first
  /// @param trust the trust anchors for peer certificates
  public MutualTls(PrivateKey key, List<X509Certificate> chain, TrustBundle trust) {
    this.credentials = new Credentials(key, chain, trust);
  }

  public PrivateKey key() {
    return credentials.key();
  }

  /// Returns the current certificate chain, leaf first.
  public List<X509Certificate> chain() {
    return credentials.chain();
  }

  /// Returns the newest trusted CA.
  public X509Certificate ca() {
    return trust().newest();
  }

  /// Returns all trusted CAs.
  public TrustBundle trust() {
    return credentials.trust();
  }

  /// Returns the [TrustBundle#id], or an empty string if the certificate is not from the newest CA.
  /// Processes with equal IDs are at the same step of a CA rotation.
  public String trustId() {
    return credentials.trustId();
  }

  /// Returns whether the CA of a connected peer is still trusted.
  public boolean trusts(PeerCertificate peer) {
    return peer.chain().isTrustedBy(trust());
  }

  /// Replaces the credentials for future handshakes, including those of existing contexts.
  public void replace(PrivateKey key, List<X509Certificate> chain, TrustBundle trust) {
    credentials = new Credentials(key, chain, trust);
    List<ManagedChannel> open;
    synchronized (channels) {
      open = List.copyOf(channels);
    }
    open.forEach(ManagedChannel::enterIdle);
  }

  /// Makes the channel use a new connection for calls that start after a [#replace], and returns
  /// it. Calls in progress are unaffected.
  public ManagedChannel reconnectOnChange(ManagedChannel channel) {
    synchronized (channels) {
      channels.add(channel);
    }
    return channel;
  }

  /// Builds a server context that requires a client certificate issued by a trusted CA.
  public SslContext serverContext() throws SSLException {
    return context(
        it ->
            SslContextBuilder.forServer(new InMemoryTlsKey(it.key(), it.chain()))
                .trustManager(it.trust().certificates())
                .clientAuth(ClientAuth.REQUIRE));
  }

  /// Builds the context for the join port, where only the server authenticates. The CA certificates
  /// are appended to the chain, because a joining client knows only a fingerprint.
  public SslContext joinContext() throws SSLException {
    return context(
        it -> {
          List<X509Certificate> chain =
              Stream.concat(it.chain().stream(), it.trust().certificates().stream()).toList();
          return SslContextBuilder.forServer(new InMemoryTlsKey(it.key(), chain))
              .clientAuth(ClientAuth.NONE);
        });
  }

  /// Builds a client context for connections to the cluster's servers.
  public SslContext clientContext() throws SSLException {
    return context(
        it ->
            GrpcSslContexts.forClient()
                .keyManager(new InMemoryTlsKey(it.key(), it.chain()))
                .trustManager(it.trust().certificates()));
  }

  private SslContext context(Function<Credentials, SslContextBuilder> builder) throws SSLException {
    return new ReloadingSslContext(() -> credentials, it -> finish(builder.apply(it)));
  }

  private static SslContext finish(SslContextBuilder builder) throws SSLException {
    GrpcSslContexts.configure(builder, PROVIDER).protocols(PROTOCOL);
    if (PROVIDER == SslProvider.JDK) {
      builder.ciphers(CIPHERS);
    }
    return builder.build();
  }
}
