package io.skerry.transport.auth;

import io.skerry.transport.security.PresentedCredential;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// A revocation list. It covers all certificates issued to a user or server up to a given time, and
/// all certificates issued for a revoked credential. Certificate times have one-second resolution,
/// so a certificate issued in the same second as the revocation is also revoked. Immutable.
public final class Revocations {
  /// A certificate's validity starts this long before it is issued, to tolerate clock skew.
  public static final Duration BACKDATING = Duration.ofMinutes(5);

  /// The empty revocation list.
  public static final Revocations NONE = new Revocations(Map.of(), Set.of());

  private static final long MILLIS_PER_SECOND = 1_000;

  private final Map<String, Long> atMillis;
  private final Set<String> credentials;

  /// @param atMillis revocation time in epoch milliseconds, keyed by user name or by a server's
  ///   `ROLE/NAME`
  /// @param credentials IDs of revoked credentials
  public Revocations(Map<String, Long> atMillis, Set<String> credentials) {
    this.atMillis = new HashMap<>(atMillis);
    this.credentials = new HashSet<>(credentials);
  }

  /// Returns whether the certificate's holder or credential has been revoked.
  public boolean isRevoked(PeerCertificate certificate) {
    return certificate
            .credential()
            .map(PresentedCredential::id)
            .filter(credentials::contains)
            .isPresent()
        || certificate
            .identity()
            .map(it -> it.role().isServer() ? it.principal() : it.name())
            .filter(holder ->
                predatesRevocation(certificate.notBefore(), atMillis.getOrDefault(holder, 0L)))
            .isPresent();
  }

  /// Returns whether a certificate was issued no later than the second of a revocation.
  ///
  /// @param revokedAtMillis revocation time in epoch milliseconds; 0 if never revoked
  public static boolean predatesRevocation(Instant notBefore, long revokedAtMillis) {
    return revokedAtMillis > 0
        && notBefore.plus(BACKDATING).getEpochSecond()
            <= Math.floorDiv(revokedAtMillis, MILLIS_PER_SECOND);
  }

  /// Returns the issue time for a new certificate. A request made after a revocation is dated to a
  /// later second, so that the revocation does not cover it.
  public static Instant issueTime(long requestedAtMillis, long revokedAtMillis) {
    long next = (Math.floorDiv(revokedAtMillis, MILLIS_PER_SECOND) + 1) * MILLIS_PER_SECOND;
    boolean after = revokedAtMillis > 0 && requestedAtMillis >= revokedAtMillis;
    return Instant.ofEpochMilli(after ? Math.max(requestedAtMillis, next) : requestedAtMillis);
  }
}
