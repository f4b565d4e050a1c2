package io.skerry.metadata.security;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests the names, key usages and validity periods of issued certificates.
final class CertificateAuthorityTest {
  private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

  private final CertificateAuthority ca;
  private final PublicKey subjectKey;

  CertificateAuthorityTest() throws GeneralSecurityException {
    ca = CertificateAuthority.create("c1", NOW);
    subjectKey = CertificateAuthority.newKeyPair().getPublic();
  }

  @Test
  void serverCertificateCarriesIdentityAndNames() throws GeneralSecurityException {
    PeerIdentity identity = new PeerIdentity("c1", Role.STORAGE, "s1");

    X509Certificate issued =
        ca.issue(identity, subjectKey, List.of("10.0.0.7", "::1", "node.example"), NOW);

    assertEquals(Optional.of(identity), PeerIdentity.of(issued));
    List<String> names =
        issued.getSubjectAlternativeNames().stream()
            .map(name -> String.valueOf(name.get(1)))
            .collect(Collectors.toList());
    assertTrue(
        names.containsAll(
            List.of("storage.skerry", "s1.storage.skerry", "10.0.0.7", "node.example")),
        names.toString());
    assertEquals(List.of(SERVER_AUTH, CLIENT_AUTH), issued.getExtendedKeyUsage());
    assertDoesNotThrow(() -> issued.verify(ca.certificate().getPublicKey()));
    assertEquals(NOW.minus(Duration.ofMinutes(5)), issued.getNotBefore().toInstant());
    assertEquals(NOW.plus(Duration.ofDays(365)), issued.getNotAfter().toInstant());
    assertEquals("SHA256withRSA", issued.getSigAlgName());
  }

  @Test
  void caCanSignWithP256Key() throws GeneralSecurityException {
    KeyPair p256Keys = CertificateAuthority.newKeyPair();
    CertificateAuthority signer = new CertificateAuthority(p256Keys.getPrivate(), ca.certificate());

    X509Certificate issued =
        signer.issue(new PeerIdentity("c1", Role.USER, "alice"), subjectKey, List.of(), NOW);

    assertDoesNotThrow(() -> issued.verify(p256Keys.getPublic()));
  }

  @Test
  void userCertificateAllowsOnlyClientAuthentication() throws GeneralSecurityException {
    PeerIdentity identity = new PeerIdentity("c1", Role.USER, "alice");

    X509Certificate issued = ca.issue(identity, subjectKey, List.of("evil.example"), NOW);

    assertEquals(List.of(CLIENT_AUTH), issued.getExtendedKeyUsage());
    assertEquals(1, issued.getSubjectAlternativeNames().size());
    assertEquals(NOW.plus(Duration.ofDays(90)), issued.getNotAfter().toInstant());
    assertEquals(-1, issued.getBasicConstraints());
  }

  @Test
  void caAllowsOneIntermediateForRotation() throws GeneralSecurityException {
    assertEquals(1, ca.certificate().getBasicConstraints());
    ca.certificate().verify(ca.certificate().getPublicKey());
  }

  @Test
  void reservedHostNamesAreRejected() {
    PeerIdentity identity = new PeerIdentity("c1", Role.STORAGE, "s1");
    for (String host :
        List.of("metadata.skerry", "s2.storage.skerry", "Metadata.SKERRY", "skerry")) {
      assertThrows(
          IllegalArgumentException.class,
          () -> ca.issue(identity, subjectKey, List.of(host), NOW),
          host);
    }
    assertTrue(CertificateAuthority.isAllowedHost("skerry.example"));
  }

  @Test
  void hostMustBeNameOrAddress() {
    PeerIdentity identity = new PeerIdentity("c1", Role.STORAGE, "s1");
    assertThrows(
        IllegalArgumentException.class,
        () -> ca.issue(identity, subjectKey, List.of("*.example"), NOW));
    assertFalse(CertificateAuthority.isAllowedHost("a b"));
    assertFalse(CertificateAuthority.isAllowedHost(""));
    assertFalse(CertificateAuthority.isAllowedHost("x/y"));
    assertFalse(CertificateAuthority.isAllowedHost("not:an:address"));
    assertFalse(CertificateAuthority.isAllowedHost("300.1.1.1"));
    assertTrue(CertificateAuthority.isAllowedHost("fe80::1"));
  }
}
