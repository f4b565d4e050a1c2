package io.skerry.transport.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RevocationsTest {
  private static final long REVOKED = 1_700_000_000_500L;

  /// As a certificate has it that was asked for at this moment.
  private static Instant since(Instant issue) {
    return issue.minus(Revocations.BACKDATING).truncatedTo(ChronoUnit.SECONDS);
  }

  private static boolean revoked(long askedAtMillis) {
    return Revocations.predatesRevocation(
        since(Revocations.issueTime(askedAtMillis, REVOKED)), REVOKED);
  }

  @Test
  void whatWasIssuedBeforeIsRefusedAndWhatIsIssuedAfterIsNot() {
    assertTrue(revoked(REVOKED - 86_400_000));
    assertTrue(revoked(REVOKED - 1));
    assertFalse(revoked(REVOKED));
    assertFalse(revoked(REVOKED + 1));
    assertFalse(revoked(REVOKED + 86_400_000));
  }

  @Test
  void withoutARevocationNothingIsRefusedAndTheDateIsAsAsked() {
    assertFalse(Revocations.predatesRevocation(Instant.EPOCH, 0));
    assertEquals(Instant.ofEpochMilli(1_234), Revocations.issueTime(1_234, 0));
    assertEquals(Instant.ofEpochMilli(1_234), Revocations.issueTime(1_234, 5_000));
  }

  private static PeerCertificate certificate(Role role, String name, Optional<String> token) {
    Instant before = since(Instant.ofEpochMilli(REVOKED - 5_000));
    PeerIdentity identity = new PeerIdentity("c", role, name);
    return new PeerCertificate(
        Optional.of(identity),
        before,
        Instant.MAX,
        token.map(id -> new PresentedToken(id, TokenScope.FULL)));
  }

  @Test
  void aRevocationIsForThePersonNamed() {
    Revocations revocations = new Revocations(Map.of("alice", REVOKED), Set.of());

    assertTrue(revocations.isRevoked(certificate(Role.USER, "alice", Optional.empty())));
    assertTrue(revocations.isRevoked(certificate(Role.ADMIN, "alice", Optional.empty())));
    assertFalse(revocations.isRevoked(certificate(Role.USER, "bob", Optional.empty())));
    assertFalse(revocations.isRevoked(certificate(Role.STORAGE, "alice", Optional.empty())));
    assertFalse(Revocations.NONE.isRevoked(certificate(Role.USER, "alice", Optional.empty())));
  }

  @Test
  void aRevokedTokenTakesItsCertificatesAlongAndNoOthers() {
    Revocations revocations = new Revocations(Map.of(), Set.of("t1"));

    assertTrue(revocations.isRevoked(certificate(Role.USER, "alice", Optional.of("t1"))));
    assertFalse(revocations.isRevoked(certificate(Role.USER, "alice", Optional.of("t2"))));
    assertFalse(revocations.isRevoked(certificate(Role.USER, "alice", Optional.empty())));
  }
}
