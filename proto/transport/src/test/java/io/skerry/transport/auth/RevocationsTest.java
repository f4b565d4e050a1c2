package io.skerry.transport.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RevocationsTest {
  private static final long REVOKED_AT = 1_700_000_000_500L;

  /// Returns the `notBefore` time of a certificate issued at the given time.
  private static Instant notBefore(Instant issue) {
    return issue.minus(Revocations.BACKDATING).truncatedTo(ChronoUnit.SECONDS);
  }

  private static boolean isRevoked(long requestedAtMillis) {
    return Revocations.predatesRevocation(
        notBefore(Revocations.issueTime(requestedAtMillis, REVOKED_AT)), REVOKED_AT);
  }

  @Test
  void revokesOnlyEarlierCertificates() {
    assertTrue(isRevoked(REVOKED_AT - 86_400_000));
    assertTrue(isRevoked(REVOKED_AT - 1));
    assertFalse(isRevoked(REVOKED_AT));
    assertFalse(isRevoked(REVOKED_AT + 1));
    assertFalse(isRevoked(REVOKED_AT + 86_400_000));
  }

  @Test
  void issueTimeIsUnchangedWithoutPriorRevocation() {
    assertFalse(Revocations.predatesRevocation(Instant.EPOCH, 0));
    assertEquals(Instant.ofEpochMilli(1_234), Revocations.issueTime(1_234, 0));
    assertEquals(Instant.ofEpochMilli(1_234), Revocations.issueTime(1_234, 5_000));
  }

  private static PeerCertificate certificate(Role role, String name, Optional<String> token) {
    Instant before = notBefore(Instant.ofEpochMilli(REVOKED_AT - 5_000));
    PeerIdentity identity = new PeerIdentity("c", role, name);
    return new PeerCertificate(
        Optional.of(identity),
        before,
        Instant.MAX,
        token.map(id -> new PresentedCredential(CredentialKind.TOKEN, id, TokenScope.FULL)),
        new PeerChain(List.of()));
  }

  @Test
  void revocationAppliesOnlyToNamedUser() {
    Revocations revocations = new Revocations(Map.of("alice", REVOKED_AT), Set.of());

    assertTrue(revocations.isRevoked(certificate(Role.USER, "alice", Optional.empty())));
    assertTrue(revocations.isRevoked(certificate(Role.ADMIN, "alice", Optional.empty())));
    assertFalse(revocations.isRevoked(certificate(Role.USER, "bob", Optional.empty())));
    assertFalse(revocations.isRevoked(certificate(Role.STORAGE, "alice", Optional.empty())));
    assertFalse(Revocations.NONE.isRevoked(certificate(Role.USER, "alice", Optional.empty())));
  }

  @Test
  void revokingTokenRevokesOnlyItsCertificates() {
    Revocations revocations = new Revocations(Map.of(), Set.of("t1"));

    assertTrue(revocations.isRevoked(certificate(Role.USER, "alice", Optional.of("t1"))));
    assertFalse(revocations.isRevoked(certificate(Role.USER, "alice", Optional.of("t2"))));
    assertFalse(revocations.isRevoked(certificate(Role.USER, "alice", Optional.empty())));
  }
}
