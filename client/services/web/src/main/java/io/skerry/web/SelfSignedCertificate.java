package io.skerry.web;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// A server certificate that clients trust directly (RFC 5280). It is not a CA, so trusting it
/// affects only its own host names, and it is independent of the cluster's CA and its rotations.
///
/// @param dir contains `certificate.pem` and `key.pem`
public record SelfSignedCertificate(Path dir) {
  /// Long, because replacing the certificate means reconfiguring every client.
  private static final Duration LIFETIME = Duration.ofDays(3650);

  private static final Duration CLOCK_SKEW = Duration.ofDays(1);
  private static final int SERIAL_BITS = 127;

  /// Returns the file that clients must trust.
  public Path file() {
    return dir.resolve("certificate.pem");
  }

  /// Returns the stored certificate, after replacing it if it is missing, has expired or lacks one
  /// of the hosts.
  ///
  /// @param hosts names, wildcard names and IP addresses without brackets; the first is preferred
  ///   for URLs
  public ServerCertificate obtain(List<String> hosts, Instant now) throws IOException {
    Files.createDirectories(dir);
    // A user's consoles share the directory, and must not mix their keys and certificates.
    synchronized (SelfSignedCertificate.class) {
      try (FileChannel lock =
              FileChannel.open(
                  dir.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = lock.lock()) {
        return readOrReplace(hosts, now);
      }
    }
  }

  private ServerCertificate readOrReplace(List<String> hosts, Instant now) throws IOException {
    Path keyFile = dir.resolve("key.pem");
    if (Files.exists(file())) {
      ServerCertificate stored = ServerCertificate.read(file(), keyFile);
      if (now.isBefore(stored.expiresAt()) && hosts.stream().allMatch(stored::covers)) {
        return stored;
      }
      // After a crash, the old certificate must not be found beside the new key.
      Files.delete(file());
    }
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair keys = generator.generateKeyPair();
      String key = Pem.encode("PRIVATE KEY", keys.getPrivate().getEncoded());
      DurableFiles.replace(keyFile, key, FileProtection.PRIVATE);
      String certificate = Pem.encode("CERTIFICATE", sign(keys, hosts, now));
      DurableFiles.replace(file(), certificate, FileProtection.READABLE);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot create a TLS certificate: " + e.getMessage(), e);
    }
    return ServerCertificate.read(file(), keyFile);
  }

  private static byte[] sign(KeyPair keys, List<String> hosts, Instant now)
      throws IOException, OperatorCreationException {
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    // Unique, because clients look up trusted certificates by name.
    var name = new X500Name("O=Skerry " + serial.toString(16));
    var names = hosts.stream().map(SelfSignedCertificate::generalName).toArray(GeneralName[]::new);
    var from = Date.from(now.minus(CLOCK_SKEW));
    var until = Date.from(now.plus(LIFETIME));
    return new JcaX509v3CertificateBuilder(name, serial, from, until, name, keys.getPublic())
        .addExtension(Extension.basicConstraints, false, new BasicConstraints(false))
        .addExtension(
            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
        .getEncoded();
  }

  private static GeneralName generalName(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }
}
