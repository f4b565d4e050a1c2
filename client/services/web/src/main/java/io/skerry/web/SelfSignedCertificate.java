package io.skerry.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.files.FileProtection;
import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/// A server certificate that clients trust directly (RFC 5280). It is not a CA, so trusting it
/// affects only its own host names, and it is independent of the cluster's CA and its rotations.
///
/// @param dir contains `certificate.pem` and `key.pem`
public record SelfSignedCertificate(Path dir) {
  /// Long, because replacing the certificate means reconfiguring every client.
  private static final Duration LIFETIME = Duration.ofDays(3650);

  private static final Duration CLOCK_SKEW = Duration.ofDays(1);
  private static final int SERIAL_BITS = 127;
  private static final int VERSION_3 = 2;
  private static final int VERSION_TAG = 0xa0;
  private static final int EXTENSIONS_TAG = 0xa3;
  private static final int DNS_NAME_TAG = 0x82;
  private static final int IP_ADDRESS_TAG = 0x87;
  private static final int FIRST_GENERALIZED_YEAR = 2050;
  private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
  private static final String ORGANIZATION = "55040a";
  private static final String ALTERNATIVE_NAMES = "551d11";
  private static final String BASIC_CONSTRAINTS = "551d13";
  private static final String EXTENDED_KEY_USAGE = "551d25";
  private static final String SERVER_AUTHENTICATION = "2b06010505070301";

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
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create a TLS certificate: " + e.getMessage(), e);
    }
    return ServerCertificate.read(file(), keyFile);
  }

  private static byte[] sign(KeyPair keys, List<String> hosts, Instant now)
      throws GeneralSecurityException {
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    byte[] algorithm = Der.sequence(Der.identifier(ECDSA_WITH_SHA256));
    // Unique, because clients look up trusted certificates by name.
    byte[] text = Der.value(Der.UTF8_STRING, ("Skerry " + serial.toString(16)).getBytes(UTF_8));
    byte[] name =
        Der.sequence(Der.value(Der.SET, Der.sequence(Der.identifier(ORGANIZATION), text)));
    byte[] extensions =
        Der.sequence(
            extension(BASIC_CONSTRAINTS),
            extension(EXTENDED_KEY_USAGE, Der.identifier(SERVER_AUTHENTICATION)),
            extension(
                ALTERNATIVE_NAMES,
                hosts.stream().map(SelfSignedCertificate::generalName).toArray(byte[][]::new)));
    byte[] content =
        Der.sequence(
            Der.value(VERSION_TAG, Der.integer(VERSION_3)),
            Der.value(Der.INTEGER, serial.toByteArray()),
            algorithm,
            name,
            Der.sequence(time(now.minus(CLOCK_SKEW)), time(now.plus(LIFETIME))),
            name,
            keys.getPublic().getEncoded(),
            Der.value(EXTENSIONS_TAG, extensions));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(content);
    return Der.sequence(
        content, algorithm, Der.value(Der.BIT_STRING, new byte[1], signature.sign()));
  }

  private static byte[] extension(String identifier, byte[]... elements) {
    return Der.sequence(
        Der.identifier(identifier), Der.value(Der.OCTET_STRING, Der.sequence(elements)));
  }

  private static byte[] generalName(String host) {
    return host.matches("[0-9.]+|.*:.*")
        ? Der.value(IP_ADDRESS_TAG, InetAddress.ofLiteral(host).getAddress())
        : Der.value(DNS_NAME_TAG, host.getBytes(UTF_8));
  }

  private static byte[] time(Instant instant) {
    OffsetDateTime utc = instant.atOffset(ZoneOffset.UTC);
    String text = DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).format(utc);
    return utc.getYear() < FIRST_GENERALIZED_YEAR
        ? Der.value(Der.UTC_TIME, text.substring(2).getBytes(UTF_8))
        : Der.value(Der.GENERALIZED_TIME, text.getBytes(UTF_8));
  }
}
