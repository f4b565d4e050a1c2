package io.skerry.transport.auth;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.skerry.transport.security.MutualTls;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/// Builds TLS contexts that follow the current credentials of a [MutualTls]. All use TLS 1.3, with
/// mutual authentication except on the join port. Thread-safe.
public final class TlsContexts {
  /// The native provider needs no JIT warm-up, which a short-lived process would never finish.
  private static final SslProvider PROVIDER =
      OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;

  private static final String PROTOCOL = "TLSv1.3";

  /// Applies to the JDK provider only. The native provider's three TLS 1.3 suites are not
  /// configurable.
  private static final List<String> CIPHERS =
      List.of("TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256");

  private TlsContexts() {}

  /// Makes the channel use a new connection for calls that start after the credentials change, and
  /// returns it. Calls in progress are unaffected.
  public static ManagedChannel reconnectOnChange(MutualTls tls, ManagedChannel channel) {
    tls.onChange(channel, ManagedChannel::enterIdle);
    return channel;
  }

  /// Builds a server context that requires a client certificate issued by a trusted CA.
  public static SslContext server(MutualTls tls) throws SSLException {
    return context(
        tls,
        it ->
            SslContextBuilder.forServer(new InMemoryTlsKey(it.key(), it.chain()))
                .trustManager(it.trust().certificates())
                .clientAuth(ClientAuth.REQUIRE));
  }

  /// Builds the context for the join port, where only the server authenticates. The CA certificates
  /// are appended to the chain, because a joining client knows only a fingerprint.
  public static SslContext join(MutualTls tls) throws SSLException {
    return context(
        tls,
        it -> {
          List<X509Certificate> chain =
              Stream.concat(it.chain().stream(), it.trust().certificates().stream()).toList();
          return SslContextBuilder.forServer(new InMemoryTlsKey(it.key(), chain))
              .clientAuth(ClientAuth.NONE);
        });
  }

  /// Builds a client context for connections to the cluster's servers.
  public static SslContext client(MutualTls tls) throws SSLException {
    return context(
        tls,
        it ->
            GrpcSslContexts.forClient()
                .keyManager(new InMemoryTlsKey(it.key(), it.chain()))
                .trustManager(it.trust().certificates()));
  }

  private static SslContext context(
      MutualTls tls, Function<MutualTls.Credentials, SslContextBuilder> builder)
      throws SSLException {
    return new ReloadingSslContext(tls::credentials, it -> finish(builder.apply(it)));
  }

  private static SslContext finish(SslContextBuilder builder) throws SSLException {
    GrpcSslContexts.configure(builder, PROVIDER).protocols(PROTOCOL);
    if (PROVIDER == SslProvider.JDK) {
      builder.ciphers(CIPHERS);
    }
    return builder.build();
  }
}
