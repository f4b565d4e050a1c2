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

/// Renews a running server's certificate (ADR 0048). In the last third of its lifetime, the
/// certificate is sent with a heartbeat and the response carries its replacement, which all new
/// connections then use. Thread-safe.
public final class CertificateRenewal {
  /// Renewal starts when the lifetime divided by this value remains.
  private static final int PART = 3;

  /// Delay before retrying a renewal that was not granted or could not be saved.
  private static final Duration PAUSE = Duration.ofMinutes(10);

  private final MutualTls tls;
  private final Path file;
  private final InstantSource clock;
  private Optional<Instant> asked = Optional.empty();

  /// @param file the certificate file that the server loads at startup; replaced on renewal
  public CertificateRenewal(MutualTls tls, Path file, InstantSource clock) {
    this.tls = tls;
    this.file = file;
    this.clock = clock;
  }

  /// Returns the expiry time of the current certificate.
  public Instant ends() {
    return own().getNotAfter().toInstant();
  }

  /// Returns the time until expiry; negative if the certificate has expired.
  public Duration left() {
    return Duration.between(clock.instant(), ends());
  }

  /// Returns whether a renewal should be requested now.
  public synchronized boolean due() {
    Instant now = clock.instant();
    boolean lately =
        asked.filter(at -> Duration.between(at, now).abs().compareTo(PAUSE) < 0).isPresent();
    return !lately && old(own().getNotBefore().toInstant(), ends(), now);
  }

  /// Returns whether a certificate is in the last third of its lifetime.
  public static boolean old(Instant since, Instant until, Instant now) {
    return now.isAfter(until.minus(Duration.between(since, until).dividedBy(PART)));
  }

  /// If renewal is due, records the attempt and returns the current certificate as PEM, to send
  /// with the next heartbeat. Otherwise returns an empty string.
  public synchronized String offer() {
    if (!due()) {
      return "";
    }
    asked = Optional.of(clock.instant());
    return encoded(own());
  }

  /// Installs the certificate from a heartbeat response. Saves it first, so that a restart does not
  /// revert to the old one. On failure, the old certificate stays in use.
  ///
  /// @param chain PEM certificate chain; empty if the response had none
  /// @return whether a new certificate was installed
  /// @throws GeneralSecurityException if the chain is not a valid renewal of the current
  ///   certificate
  /// @throws IOException if the file cannot be written
  public synchronized boolean take(String chain) throws GeneralSecurityException, IOException {
    if (chain.isEmpty()) {
      return false;
    }
    List<X509Certificate> next = Pem.certificates(chain);
    check(next.get(0));
    Path fresh = file.resolveSibling(file.getFileName() + ".next");
    // Sync before the rename: a server with an empty certificate file cannot start.
    Files.writeString(
        fresh,
        chain,
        StandardCharsets.US_ASCII,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE,
        StandardOpenOption.DSYNC);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    tls.show(next);
    return true;
  }

  private void check(X509Certificate next) throws GeneralSecurityException {
    next.verify(tls.authority().getPublicKey());
    if (!next.getPublicKey().equals(own().getPublicKey())
        || !PeerIdentity.of(next).equals(PeerIdentity.of(own()))
        || clock.instant().isBefore(next.getNotBefore().toInstant())
        || !next.getNotAfter().toInstant().isAfter(ends())) {
      throw new GeneralSecurityException("the received certificate is not a valid renewal of the current one");
    }
  }

  private X509Certificate own() {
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
