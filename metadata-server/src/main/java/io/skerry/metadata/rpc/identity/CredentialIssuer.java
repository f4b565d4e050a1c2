package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.keys.RecordCredential;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Sha256;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.auth.PeerChain;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.auth.TrustInterceptor;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/// Gives handlers access to the CA, moves identities to a new CA, and records the credentials that
/// are issued during a rotation (ADR 0038).
final class CredentialIssuer {
  /// Renewed certificates are backdated so that a revocation that is timestamped but not yet
  /// committed covers them too.
  static final Duration BACKDATE = Duration.ofMinutes(10);

  private final HandlerDependencies shared;
  private final RequestResolver resolver;

  CredentialIssuer(HandlerDependencies shared) {
    this.shared = shared;
    this.resolver = shared.resolver();
  }

  /// Returns what a certificate says about a credential.
  static PresentedCredential claim(Credential credential) {
    return new PresentedCredential(
        credential.kind(),
        credential.id(),
        credential.terms().scope(),
        credential.origin().namespaces());
  }

  /// Loads the cluster's CA, including its private key.
  CertificateAuthority loadCa() {
    RootGroupSnapshot rows = resolver.snapshot();
    try {
      return shared
          .keys()
          .ca(
              rows.keys().caKey().orElseThrow(RpcException::bootstrapping),
              rows.keys().caCertificate().orElseThrow());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot load the CA", e);
    }
  }

  /// Issues a chain from the newest CA to the caller, whose certificate is from another trusted CA.
  String move(PublicKey key) throws GeneralSecurityException {
    long now = shared.mutations().nowMillis();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    resolver.authentication().requireNotRevoked();
    CertificateAuthority ca = loadCa();
    PeerChain presented = PeerCertificate.CURRENT.get().chain();
    if (!presented.isTrustedBy(ca.trust())) {
      throw new RpcException(ErrorCode.UNAUTHENTICATED, TrustInterceptor.RETIRED);
    }
    PeerIdentity identity = CurrentCall.identity();
    long revokedAtMillis = rows.revokedAtMillis(identity.role(), identity.name());
    if (revokedAtMillis > 0) {
      requireEarlierRejoin(identity, revokedAtMillis, ca.trust().version());
    }
    recordCertificate(ca, identity, key);
    Instant issuedAt =
        Revocations.issueTime(
            Math.max(now - BACKDATE.toMillis(), revokedAtMillis), revokedAtMillis);
    var issuance = CertificateAuthority.Issuance.renewable(issuedAt, CurrentCall.credential());
    String chain =
        ca.chain(ca.issue(identity, key, CertificateAuthority.hosts(presented.leaf()), issuance));
    Audit.record(identity.principal(), "RenewCertificate for CA " + ca.trust().version(), "done");
    return chain;
  }

  /// The date of a certificate does not prove that it follows a revocation, because the previous
  /// CA's key may have leaked.
  private void requireEarlierRejoin(PeerIdentity identity, long revokedAtMillis, int caVersion) {
    var key = IssuedCredential.rejoin(identity.principal(), revokedAtMillis, caVersion).key();
    if (shared
        .calls()
        .readApplied(resolver.root(), view -> view.get(key))
        .filter(rejoin -> rejoin.caVersion() < caVersion)
        .isEmpty()) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          identity.principal() + " was revoked and must join again with a new token");
    }
  }

  /// Records the redemption of a join token.
  ///
  /// @param redeemedAtMillis when the token was first used
  /// @return the issue time, which is later than any earlier revocation of the identity
  Instant recordJoin(
      CertificateAuthority ca, PeerIdentity identity, PublicKey key, long redeemedAtMillis) {
    recordCertificate(ca, identity, key);
    long revokedAtMillis = resolver.snapshot().revokedAtMillis(identity.role(), identity.name());
    if (revokedAtMillis > 0 && revokedAtMillis <= redeemedAtMillis) {
      record(IssuedCredential.rejoin(identity.principal(), revokedAtMillis, ca.trust().version()));
    }
    return Revocations.issueTime(redeemedAtMillis, revokedAtMillis);
  }

  private void recordCertificate(CertificateAuthority ca, PeerIdentity identity, PublicKey key) {
    if (ca.trust().isRotating()) {
      record(
          new IssuedCredential(
              identity.principal(),
              IssuedCredential.Kind.CERTIFICATE,
              hash(key.getEncoded()),
              callerHost(),
              ca.trust().version()));
    }
  }

  /// Records a token that pins the new CA, which exempts it from the retirement of the previous CA.
  void recordToken(IssuedCredential.Kind kind, String principal, JoinToken token) {
    TrustBundle trust = resolver.snapshot().keys().trust().orElseThrow();
    if (trust.isRotating() && token.caFingerprint().equals(JoinToken.fingerprint(trust.newest()))) {
      String source = CurrentCall.identity().principal() + " at " + callerHost();
      record(
          new IssuedCredential(
              principal,
              kind,
              hash(Base64.getUrlDecoder().decode(token.secret())),
              source,
              trust.version()));
    }
  }

  private void record(IssuedCredential credential) {
    shared
        .mutations()
        .submitWithoutSession(resolver.root(), Caller.SERVICE, new RecordCredential(credential));
  }

  private static String hash(byte[] bytes) {
    return Sha256.hex(bytes);
  }

  private static String callerHost() {
    return RemoteAddressInterceptor.address().replaceAll("^.*/|:\\d+$", "");
  }
}
