package io.skerry.metadata.rpc.identity;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.IssuedCertificate;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.security.PeerIdentity;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;

/// Issues the short-lived certificates with which a gateway acts for a credential (ADR 0049).
final class GatewayCertificateIssuer {
  /// Lets the requests that a gateway accepted just before a credential expired finish. A failed
  /// TLS handshake would look like an outage.
  private static final long EXPIRY_GRACE_MILLIS = 30_000;

  private final CredentialIssuer issuer;
  private final AdvertisedServers servers;

  GatewayCertificateIssuer(HandlerDependencies shared, AdvertisedServers servers) {
    this.issuer = new CredentialIssuer(shared);
    this.servers = servers;
  }

  /// @param rows a linearizable snapshot in which the credential is valid
  /// @param nowMillis read before the snapshot, so that a concurrent revocation is later
  IssuedCertificate issue(
      RootGroupSnapshot rows, Credential credential, ByteString publicKey, long nowMillis) {
    Instant issuedAt =
        Revocations.issueTime(nowMillis, rows.revokedAtMillis(Role.USER, credential.name()));
    long maxMillis = CredentialRules.MAX_CERTIFICATE_TTL.toMillis();
    long ttlMillis =
        Math.clamp(credential.expiresAtMillis() - issuedAt.toEpochMilli(), 0, maxMillis);
    var issuance =
        CertificateAuthority.Issuance.shortLived(
            issuedAt,
            issuedAt.plusMillis(Math.min(ttlMillis + EXPIRY_GRACE_MILLIS, maxMillis)),
            CredentialIssuer.claim(credential));
    PeerIdentity identity =
        new PeerIdentity(servers.cluster(), credential.role(), credential.name());
    PublicKey subject = JoinHandlers.publicKey(publicKey.toByteArray());
    CertificateAuthority ca = issuer.loadCa();
    try {
      return IssuedCertificate.newBuilder()
          .setChain(ca.chain(ca.issue(identity, subject, List.of(), issuance)))
          .setCaCertificates(ca.trust().pem())
          .setTtlMillis(ttlMillis)
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }
}
