package io.skerry.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.transport.security.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SelfSignedCertificateTest {
  private static final Instant NOW = Instant.parse("2045-01-01T00:00:00Z");
  private static final List<String> HOSTS = List.of("s3.test", "*.s3.test", "10.0.0.1", "fd00::1");

  @TempDir Path dir;

  @Test
  void coversItsHostsAndCannotSignOtherCertificates() throws Exception {
    ServerCertificate certificate = new SelfSignedCertificate(dir).obtain(HOSTS, NOW);

    assertTrue(certificate.covers("bucket.s3.test") && certificate.covers("10.0.0.1"));
    assertFalse(certificate.covers("other.test"));
    assertEquals("s3.test", certificate.hostFor("0.0.0.0"));
    assertEquals(NOW.plus(Duration.ofDays(3650)), certificate.expiresAt());
    X509Certificate parsed = Pem.certificates(stored()).getFirst();
    parsed.verify(parsed.getPublicKey());
    assertEquals(-1, parsed.getBasicConstraints());
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(dir.resolve("key.pem")));
  }

  @Test
  void isKeptUntilItExpiresOrLacksAHost() throws IOException {
    SelfSignedCertificate files = new SelfSignedCertificate(dir);
    Instant expiry = files.obtain(HOSTS, NOW).expiresAt();
    String first = stored();

    var _ = files.obtain(HOSTS, expiry.minusSeconds(1));
    assertEquals(first, stored());
    var _ = files.obtain(HOSTS, expiry);
    assertNotEquals(first, stored());
    assertTrue(files.obtain(List.of("new.test"), expiry).covers("new.test"));
  }

  @Test
  void aKeyInTheTraditionalFormatIsAcceptedIfItMatches() throws Exception {
    SelfSignedCertificate files = new SelfSignedCertificate(dir);
    var _ = files.obtain(HOSTS, NOW);
    var key = (ECPrivateKey) Pem.privateKey(Files.readString(dir.resolve("key.pem")));
    byte[] sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(256, key.getS()).getEncoded();
    Path traditional = Files.writeString(dir.resolve("ec"), Pem.encode("EC PRIVATE KEY", sec1));

    assertTrue(ServerCertificate.read(files.file(), traditional).covers("s3.test"));
    var _ = files.obtain(List.of("new.test"), NOW);
    assertThrows(IOException.class, () -> ServerCertificate.read(files.file(), traditional));
  }

  private String stored() throws IOException {
    return Files.readString(new SelfSignedCertificate(dir).file());
  }

  @Test
  void urlOfAWildcardListenerNamesTheAdvertisedHost() throws IOException {
    for (String host : List.of("10.9.9.1", "zz.example")) {
      var certificate =
          new SelfSignedCertificate(dir).obtain(List.of(host, "localhost"), Instant.now());
      assertEquals(host, certificate.hostFor("0.0.0.0"));
    }
  }
}
