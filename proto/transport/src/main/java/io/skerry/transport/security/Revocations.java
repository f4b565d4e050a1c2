package io.skerry.transport.security;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Which certificates are refused: all that a person or server was given up to a moment, and all
/// that an access token was exchanged for. Dates in certificates are whole seconds, so one of the
/// very second of the revocation is refused, too.
public final class Revocations {
  /// Certificates begin to be valid this long before they are issued, for clocks that are behind.
  public static final Duration BACKDATING = Duration.ofMinutes(5);

  /// Nobody's.
  public static final Revocations NONE = new Revocations(Map.of(), Set.of());

  private static final long SECOND = 1_000;

  private final Map<String, Long> atMillis;
  private final Set<String> tokens;

  /// @param atMillis by the name of the person, or role/name of the server, when the certificates
  ///   were revoked
  /// @param tokens ids of access tokens
  public Revocations(Map<String, Long> atMillis, Set<String> tokens) {
    this.atMillis = new HashMap<>(atMillis);
    this.tokens = new HashSet<>(tokens);
  }

  /// Whether a certificate is refused.
  public boolean refuse(PeerCertificate certificate) {
    return certificate.token().map(PresentedToken::id).filter(tokens::contains).isPresent()
        || certificate
            .identity()
            .map(it -> it.role().server() ? it.principal() : it.name())
            .filter(holder -> revoked(certificate.since(), atMillis.getOrDefault(holder, 0L)))
            .isPresent();
  }

  /// Whether a certificate was issued before the revocation.
  ///
  /// @param revokedAtMillis 0: there was none
  public static boolean revoked(Instant since, long revokedAtMillis) {
    return revokedAtMillis > 0
        && since.plus(BACKDATING).getEpochSecond() <= Math.floorDiv(revokedAtMillis, SECOND);
  }

  /// The date of issue of a certificate that was asked for at this moment: after a revocation it is
  /// not of the same second.
  public static Instant issue(long askedAtMillis, long revokedAtMillis) {
    long next = (Math.floorDiv(revokedAtMillis, SECOND) + 1) * SECOND;
    boolean after = revokedAtMillis > 0 && askedAtMillis >= revokedAtMillis;
    return Instant.ofEpochMilli(after ? Math.max(askedAtMillis, next) : askedAtMillis);
  }
}
