package io.skerry.transport.security;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The relevant fields of a peer's certificate. They are parsed once per connection; authorization
/// is evaluated on every call. Immutable.
///
/// @param identity empty if the certificate has no Skerry identity
/// @param notBefore start of the validity period
/// @param notAfter end of the validity period
/// @param token the access token for which the certificate was issued, if any
public record PeerCertificate(
    Optional<PeerIdentity> identity, Instant since, Instant until, Optional<PresentedToken> token) {
  /// The caller's certificate. Set in every server call that passed {@link
  /// AuthorizationInterceptor}.
  public static final Context.Key<PeerCertificate> SHOWN = Context.key("skerry-certificate");

  private static final String KEPT = PeerCertificate.class.getName();

  /// Returns the peer certificate from a call's attributes, or empty if the peer presented none.
  public static Optional<PeerCertificate> of(Attributes attributes) {
    @Nullable SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session == null) {
      return Optional.empty();
    }
    if (session.getValue(KEPT) instanceof PeerCertificate known) {
      return Optional.of(known);
    }
    Optional<PeerCertificate> read = read(session);
    read.ifPresent(certificate -> session.putValue(KEPT, certificate));
    return read;
  }

  /// Returns whether the certificate has expired; always false for server roles. Connections and
  /// multiplexed calls can outlive the certificate with which they were opened.
  public boolean lapsed(Instant now) {
    return until.isBefore(now) && identity.filter(own -> own.role().server()).isEmpty();
  }

  private static Optional<PeerCertificate> read(SSLSession session) {
    try {
      if (session.getPeerCertificates()[0] instanceof X509Certificate own) {
        return Optional.of(
            new PeerCertificate(
                PeerIdentity.of(own),
                own.getNotBefore().toInstant(),
                own.getNotAfter().toInstant(),
                PeerIdentity.token(own)));
      }
      return Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }
}
