package io.skerry.daemon.tls;

import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Renews a running server's certificate (ADR 0006). In the last third of its lifetime, the
/// certificate is sent with a heartbeat and the response carries its replacement, which all new
/// connections then use. Thread-safe.
public final class CertificateRenewal {
  /// Renewal starts when the lifetime divided by this value remains.
  private static final int RENEWAL_DIVISOR = 3;

  /// Delay before retrying a renewal that was not granted or could not be saved.
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

  private final MutualTls tls;
  private final Path file;
  private final InstantSource clock;
  private Optional<Instant> lastRequest = Optional.empty();

  /// @param file the certificate file that the server loads at startup; replaced on renewal
  public CertificateRenewal(MutualTls tls, Path file, InstantSource clock) {
    this.tls = tls;
    this.file = file;
    this.clock = clock;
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
    boolean recentlyRequested =
        lastRequest
            .filter(at -> Duration.between(at, now).abs().compareTo(RETRY_DELAY) < 0)
            .isPresent();
    return !recentlyRequested
        && isInRenewalWindow(current().getNotBefore().toInstant(), expiresAt(), now);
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
    return encoded(current());
  }

  /// Installs the certificate from a heartbeat response. Saves it first, so that a restart does not
  /// revert to the old one. On failure, the old certificate stays in use.
  ///
  /// @param chain PEM certificate chain; empty if the response had none
  /// @return whether a new certificate was installed
  /// @throws GeneralSecurityException if the chain is not a valid renewal of the current
  ///   certificate
  /// @throws IOException if the file cannot be written
  public synchronized boolean install(String chain) throws GeneralSecurityException, IOException {
    if (chain.isEmpty()) {
      return false;
    }
    List<X509Certificate> next = Pem.certificates(chain);
    check(next.get(0));
    Path temporary = file.resolveSibling(file.getFileName() + ".next");
    // Sync before the rename: a server with an empty certificate file cannot start.
    Files.writeString(
        temporary,
        chain,
        StandardCharsets.US_ASCII,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE,
        StandardOpenOption.DSYNC);
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    tls.replaceChain(next);
    return true;
  }

  private void check(X509Certificate next) throws GeneralSecurityException {
    next.verify(tls.ca().getPublicKey());
    if (!next.getPublicKey().equals(current().getPublicKey())
        || !PeerIdentity.of(next).equals(PeerIdentity.of(current()))
        || clock.instant().isBefore(next.getNotBefore().toInstant())
        || !next.getNotAfter().toInstant().isAfter(expiresAt())) {
      throw new GeneralSecurityException(
          "the received certificate is not a valid renewal of the current one");
    }
  }

  private X509Certificate current() {
    return tls.chain().get(0);
  }

  private static String encoded(X509Certificate certificate) {
    try {
      return Pem.encode("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode the current certificate", e);
    }
  }
}
