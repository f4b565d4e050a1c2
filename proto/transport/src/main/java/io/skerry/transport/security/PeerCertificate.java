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

/// What the certificate of whoever is at the other end of a connection says. It is read once for
/// each connection; what follows from it is decided anew at each call.
///
/// @param identity empty when the certificate carries none of ours
/// @param since when the certificate began to be valid
/// @param until when it ends to be
/// @param token the access token that it was given for; empty for most
public record PeerCertificate(
    Optional<PeerIdentity> identity, Instant since, Instant until, Optional<PresentedToken> token) {
  /// What the caller showed, in every server call that passed {@link AuthorizationInterceptor}.
  public static final Context.Key<PeerCertificate> SHOWN = Context.key("skerry-certificate");

  private static final String KEPT = PeerCertificate.class.getName();

  /// The certificate behind the attributes of a call; empty if there is none.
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

  /// Whether it is a person's and has ended. Connections, and calls that carry many requests, may
  /// outlive the certificate that they were opened with.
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
