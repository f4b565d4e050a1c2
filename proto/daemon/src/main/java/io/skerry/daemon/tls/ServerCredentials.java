package io.skerry.daemon.tls;

import io.skerry.daemon.config.TlsFiles;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;

/// Loads a server's key and certificates, and rejects at startup what peers would reject later.
public final class ServerCredentials {

  private ServerCredentials() {}

  /// Reads the PEM files and checks key permissions, validity, issuer, identity and the key pair.
  ///
  /// @param expected the identity that the certificate must carry
  /// @throws StartRefusedException naming the file and its problem
  public static MutualTls load(TlsFiles files, PeerIdentity expected, Instant now)
      throws StartRefusedException {
    List<X509Certificate> chain = certificates(files.certificate());
    TrustBundle trust = new TrustBundle(certificates(files.ca()));
    X509Certificate leaf = chain.getFirst();
    finishSave(files, leaf);
    PrivateKey key = key(files.key());
    checkTime(files.certificate(), leaf, now, expected.role());
    checkTime(files.ca(), trust.newest(), now, expected.role());
    if (!trust.trusts(chain)) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_MISMATCHED,
          Subject.localPath(files.certificate()),
          "certificate " + files.certificate() + " was not issued by " + files.ca());
    }
    checkIdentity(files.certificate(), leaf, expected);
    checkPair(files, leaf.getPublicKey(), key);
    return new MutualTls(key, chain, trust);
  }

  /// Replaces the certificate, and the key and CAs if given. Renaming the certificate commits the
  /// change: after a crash, [#load] moves the new key into place if it matches.
  static void save(
      TlsFiles files,
      Optional<PrivateKey> key,
      List<X509Certificate> chain,
      Optional<TrustBundle> trust)
      throws IOException {
    if (trust.isPresent()) {
      DurableFiles.replace(files.ca(), trust.get().pem(), FileProtection.READABLE);
    }
    if (key.isPresent()) {
      DurableFiles.replace(
          staged(files.key()),
          Pem.encode("PRIVATE KEY", key.get().getEncoded()),
          FileProtection.PRIVATE);
    }
    DurableFiles.replace(staged(files.certificate()), Pem.encode(chain), FileProtection.READABLE);
    publish(files.certificate());
    if (key.isPresent()) {
      publish(files.key());
    }
  }

  private static void finishSave(TlsFiles files, X509Certificate leaf)
      throws StartRefusedException {
    try {
      checkPair(files, leaf.getPublicKey(), key(staged(files.key())));
    } catch (StartRefusedException e) {
      return; // no new key, or its certificate was not committed
    }
    try {
      publish(files.key());
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.localPath(files.key()),
          "cannot replace " + files.key() + ": " + e,
          e);
    }
  }

  private static Path staged(Path file) {
    return file.resolveSibling(file.getFileName() + ".next");
  }

  private static void publish(Path file) throws IOException {
    DurableFiles.rename(staged(file), file);
  }

  private static List<X509Certificate> certificates(Path file) throws StartRefusedException {
    try {
      return Pem.certificates(text(file));
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.localPath(file),
          "certificate " + file + " cannot be used: " + e.getMessage(),
          e);
    }
  }

  private static PrivateKey key(Path file) throws StartRefusedException {
    String text = text(file);
    checkPermissions(file);
    try {
      return Pem.privateKey(text);
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.localPath(file),
          "key " + file + " cannot be used: " + e.getMessage(),
          e);
    }
  }

  private static void checkPermissions(Path file) throws StartRefusedException {
    try {
      if (SecretFilePermissions.isAccessibleToOthers(file)) {
        throw new StartRefusedException(
            RefusalCode.KEY_FILE_EXPOSED,
            Subject.localPath(file),
            "key "
                + file
                + " is accessible to other users; run: "
                + ShellCommand.of("chmod 600 %s", file));
      }
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.localPath(file),
          "cannot read the mode of " + file + ": " + e,
          e);
    }
  }

  private static String text(Path file) throws StartRefusedException {
    try {
      return SavedText.read(file);
    } catch (NoSuchFileException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE, Subject.localPath(file), "no such file: " + file, e);
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.localPath(file),
          "cannot read " + file + ": " + e,
          e);
    }
  }

  private static void checkTime(Path file, X509Certificate certificate, Instant now, Role role)
      throws StartRefusedException {
    try {
      certificate.checkValidity(Date.from(now));
    } catch (CertificateExpiredException e) {
      throw new StartRefusedException(
          RefusalCode.CERTIFICATE_EXPIRED,
          Subject.localPath(file),
          "certificate %s expired at %s (current time: %s); correct the clock, or %s"
              .formatted(
                  file,
                  certificate.getNotAfter().toInstant(),
                  now,
                  role == Role.METADATA ? "renew the certificate" : "join again with a new token"),
          e);
    } catch (CertificateNotYetValidException e) {
      throw new StartRefusedException(
          RefusalCode.CERTIFICATE_NOT_YET_VALID,
          Subject.localPath(file),
          ("certificate %s is not valid until %s (current time: %s); the clock is at least"
                  + " %s days behind and must be corrected")
              .formatted(
                  file,
                  certificate.getNotBefore().toInstant(),
                  now,
                  Duration.between(now, certificate.getNotBefore().toInstant()).toDays()),
          e);
    }
  }

  private static void checkIdentity(Path file, X509Certificate leaf, PeerIdentity expected)
      throws StartRefusedException {
    Optional<PeerIdentity> found = PeerIdentity.of(leaf);
    if (!found.equals(Optional.of(expected))) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_MISMATCHED,
          Subject.localPath(file),
          "certificate %s identifies %s, expected %s"
              .formatted(
                  file,
                  found.map(PeerIdentity::uri).orElse("no Skerry principal"),
                  expected.uri()));
    }
  }

  private static void checkPair(TlsFiles files, PublicKey publicKey, PrivateKey key)
      throws StartRefusedException {
    try {
      byte[] probe = "skerry".getBytes(StandardCharsets.US_ASCII);
      Signature signer = Signature.getInstance("SHA256withECDSA");
      signer.initSign(key);
      signer.update(probe);
      byte[] signature = signer.sign();
      signer.initVerify(publicKey);
      signer.update(probe);
      if (signer.verify(signature)) {
        return;
      }
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.localPath(files.key()),
          "key " + files.key() + " cannot be used: " + e.getMessage(),
          e);
    }
    throw new StartRefusedException(
        RefusalCode.CREDENTIALS_MISMATCHED,
        Subject.localPath(files.key()),
        "key " + files.key() + " does not match certificate " + files.certificate());
  }
}
