package io.skerry.daemon.tls;

import io.skerry.daemon.config.TlsFiles;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Renews a running server's certificate (ADR 0006). In the last third of its lifetime, the
/// certificate is sent with a heartbeat and the response carries its replacement, which all new
/// connections then use. After a CA rotation, renewal is due at once and replaces the private key
/// too (ADR 0038). Thread-safe.
public final class CertificateRenewal {
  /// Renewal starts when the lifetime divided by this value remains.
  private static final int RENEWAL_DIVISOR = 3;

  /// Delay before retrying a renewal that was not granted or could not be saved.
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

  private static final Duration ROTATION_RETRY_DELAY = Duration.ofSeconds(3);

  private final MutualTls tls;
  private final TlsFiles files;
  private final InstantSource clock;
  private Optional<Instant> lastRequest = Optional.empty();

  /// Present from the announcement of a new CA until its certificate is installed.
  private Optional<KeyPair> newKey = Optional.empty();

  /// @param files the files that the server loads at startup; replaced on renewal
  public CertificateRenewal(MutualTls tls, TlsFiles files, InstantSource clock) {
    this.tls = tls;
    this.files = files;
    this.clock = clock;
  }

  /// Returns the server's [MutualTls#trustId].
  public String trustId() {
    return tls.trustId();
  }

  /// Returns the public key for a new CA to certify, as PEM; empty if there is no new CA.
  public synchronized String newPublicKey() {
    return newKey.map(it -> Pem.encode("PUBLIC KEY", it.getPublic().getEncoded())).orElse("");
  }

  /// Returns the expiry time of the current certificate.
  public Instant expiresAt() {
    return current().getNotAfter().toInstant();
  }

  /// Returns the time until expiry; negative if the certificate has expired.
  public Duration remainingLifetime() {
    return Duration.between(clock.instant(), expiresAt());
  }

  /// Returns whether a renewal should be requested now.
  public synchronized boolean isDue() {
    Instant now = clock.instant();
    Duration delay = newKey.isPresent() ? ROTATION_RETRY_DELAY : RETRY_DELAY;
    boolean recentlyRequested =
        lastRequest.filter(at -> Duration.between(at, now).abs().compareTo(delay) < 0).isPresent();
    return !recentlyRequested
        && (newKey.isPresent()
            || isInRenewalWindow(current().getNotBefore().toInstant(), expiresAt(), now));
  }

  /// Returns whether a certificate is in the last third of its lifetime.
  public static boolean isInRenewalWindow(Instant notBefore, Instant notAfter, Instant now) {
    return now.isAfter(
        notAfter.minus(Duration.between(notBefore, notAfter).dividedBy(RENEWAL_DIVISOR)));
  }

  /// If renewal is due, records the attempt and returns the current certificate as PEM, to send
  /// with the next heartbeat. Otherwise returns an empty string.
  public synchronized String requestIfDue() {
    if (!isDue()) {
      return "";
    }
    lastRequest = Optional.of(clock.instant());
    return Pem.encode(List.of(current()));
  }

  /// Installs the certificates from a heartbeat response. Saves a new certificate first, so that a
  /// restart does not revert to the old one. On failure, the old certificate stays in use.
  ///
  /// @param chain PEM certificate chain; empty if the response had none
  /// @param authorities the CAs to trust, as PEM; empty if unchanged
  /// @return whether the credentials changed
  /// @throws GeneralSecurityException if the chain is not a valid renewal of the current
  ///   certificate
  /// @throws IOException if a file cannot be written
  public synchronized boolean install(String chain, String authorities)
      throws GeneralSecurityException, IOException {
    TrustBundle trust = authorities.isEmpty() ? tls.trust() : TrustBundle.parse(authorities);
    if (!trust.mayReplace(tls.trust())) {
      return false;
    }
    if (!chain.isEmpty()) {
      installCertificate(Pem.certificates(chain), trust);
      return true;
    }
    if (authorities.isEmpty()) {
      newKey = Optional.empty();
      return false;
    }
    if (trust.isCurrent(current())) {
      // A failing disk must not keep a retired CA trusted.
      tls.replace(tls.key(), trust.trim(tls.chain()), trust);
      ServerCredentials.save(files, Optional.empty(), tls.chain(), Optional.of(trust));
      return true;
    }
    if (newKey.isEmpty()) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      newKey = Optional.of(generator.generateKeyPair());
      lastRequest = Optional.empty();
    }
    return false;
  }

  private void installCertificate(List<X509Certificate> chain, TrustBundle trust)
      throws GeneralSecurityException, IOException {
    X509Certificate next = chain.getFirst();
    Optional<PrivateKey> key =
        newKey.filter(it -> it.getPublic().equals(next.getPublicKey())).map(KeyPair::getPrivate);
    boolean extended =
        next.getPublicKey().equals(current().getPublicKey())
            && next.getNotAfter().toInstant().isAfter(expiresAt());
    if (!trust.isCurrent(next)
        || (key.isEmpty() && !extended)
        || !PeerIdentity.of(next).equals(PeerIdentity.of(current()))
        || clock.instant().isBefore(next.getNotBefore().toInstant())) {
      throw new GeneralSecurityException(
          "the received certificate is not a valid renewal of the current one");
    }
    ServerCredentials.save(
        files, key, chain, Optional.of(trust).filter(it -> !it.equals(tls.trust())));
    tls.replace(key.orElse(tls.key()), chain, trust);
    newKey = Optional.empty();
  }

  private X509Certificate current() {
    return tls.chain().get(0);
  }
}
