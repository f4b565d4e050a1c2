package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.RenewCertificateReply;
import io.skerry.proto.rpc.RenewCertificateRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.auth.Impersonation;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Renews the certificates of users and administrators (ADR 0006). Retries are safe.
public final class UserCertificates {
  /// Ensures that the backdated certificate is still later than any past revocation of its user.
  private static final Duration MIN_AGE = Duration.ofDays(1);

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final CredentialIssuer issuer;

  public UserCertificates(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.issuer = new CredentialIssuer(shared);
  }

  /// Reissues the certificate of the current call for the same identity, key and device.
  public RenewCertificateReply renew(RenewCertificateRequest request) {
    var _ = resolver.root();
    // Read the clock first, and then confirm the state with a quorum: any revocation that the check
    // of the caller misses is later than the new certificate and covers it.
    Instant now = Instant.ofEpochMilli(mutations.nowMillis());
    var _ = resolver.linearizableSnapshot();
    resolver.caller();
    PeerIdentity identity = CurrentCall.identity();
    PeerCertificate current = PeerCertificate.CURRENT.get();
    if (identity.role().isServer()
        || Impersonation.CLAIM.get() != null
        || current.credential().filter(it -> !it.isDevice()).isPresent()
        || current
            .notBefore()
            .plus(CertificateAuthority.USER_VALIDITY)
            .isAfter(current.notAfter())) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "only a user's own 90-day certificate can be renewed");
    }
    CertificateAuthority ca = issuer.loadCa();
    X509Certificate leaf = current.chain().leaf();
    var reply = RenewCertificateReply.newBuilder().setCaCertificates(ca.trust().pem());
    try {
      if (!ca.trust().isCurrent(leaf)) {
        reply.setCertificate(issuer.move(leaf.getPublicKey()));
      } else if (!request.getOnlyIfRotated()) {
        if (now.isBefore(current.notBefore().plus(MIN_AGE))) {
          throw new RpcException(
              ErrorCode.NOT_PERMITTED,
              "the certificate is less than a day old according to the cluster's clock");
        }
        var issuance =
            CertificateAuthority.Issuance.renewable(
                now.minus(CredentialIssuer.BACKDATE), current.credential());
        reply.setCertificate(
            ca.chain(ca.issue(identity, leaf.getPublicKey(), List.of(), issuance)));
        Audit.record(identity.principal(), "RenewCertificate", "done");
      }
      return reply.build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }
}
