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

/// Keeps the certificate of a server valid while it runs (ADR 0048). In the last third of its life
/// it goes with a heartbeat, the answer brings the next one, and every connection from then on
/// shows that.
public final class CertificateRenewal {
  /// The last part of its life, in which the next is asked for.
  private static final int PART = 3;

  /// Until it is asked for again after it was not given, or could not be kept.
  private static final Duration PAUSE = Duration.ofMinutes(10);

  private final MutualTls tls;
  private final Path file;
  private final InstantSource clock;
  private Optional<Instant> asked = Optional.empty();

  /// @param file where the certificate is read from at the next start
  public CertificateRenewal(MutualTls tls, Path file, InstantSource clock) {
    this.tls = tls;
    this.file = file;
    this.clock = clock;
  }

  /// When the present one ends.
  public Instant ends() {
    return own().getNotAfter().toInstant();
  }

  /// How long it is valid still.
  public Duration left() {
    return Duration.between(clock.instant(), ends());
  }

  /// Whether it is time for the next one.
  public synchronized boolean due() {
    Instant now = clock.instant();
    boolean lately =
        asked.filter(at -> Duration.between(at, now).abs().compareTo(PAUSE) < 0).isPresent();
    return !lately && old(own().getNotBefore().toInstant(), ends(), now);
  }

  /// Whether a certificate is in the last part of its life.
  public static boolean old(Instant since, Instant until, Instant now) {
    return now.isAfter(until.minus(Duration.between(since, until).dividedBy(PART)));
  }

  /// The present one if it is time for the next, to be sent with the heartbeat that begins now;
  /// empty otherwise.
  public synchronized String offer() {
    if (!due()) {
      return "";
    }
    asked = Optional.of(clock.instant());
    return encoded(own());
  }

  /// Takes the certificate that an answer has brought: into the file first, so that no restart goes
  /// back to the old one.
  ///
  /// @param chain empty: it has brought none
  /// @return whether there is another one now
  /// @throws GeneralSecurityException if it is not the next one of this server; the old one stays
  /// @throws IOException if it cannot be written; the old one stays
  public synchronized boolean take(String chain) throws GeneralSecurityException, IOException {
    if (chain.isEmpty()) {
      return false;
    }
    List<X509Certificate> next = Pem.certificates(chain);
    check(next.get(0));
    Path fresh = file.resolveSibling(file.getFileName() + ".next");
    // On the disk before it takes the old one's place: a server with an empty one does not start.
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
      throw new GeneralSecurityException("the certificate that came is not the next of this one");
    }
  }

  private X509Certificate own() {
    return tls.chain().get(0);
  }

  private static String encoded(X509Certificate certificate) {
    try {
      return Pem.encode("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a certificate that is in use cannot be encoded", e);
    }
  }
}
