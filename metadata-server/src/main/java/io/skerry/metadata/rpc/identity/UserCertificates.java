package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.RenewCertificateReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.Impersonation;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Renews the certificates of users and administrators (ADR 0006). Nothing is written, so retries
/// are safe.
public final class UserCertificates {
  /// Ensures that the backdated certificate is still later than any past revocation of its user.
  private static final Duration MIN_AGE = Duration.ofDays(1);

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final ServerCertificates certificates;

  public UserCertificates(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.mutations = shared.mutations();
    this.certificates = new ServerCertificates(shared.calls(), shared.keys());
  }

  /// Reissues the certificate of the current call for the same identity and key.
  public RenewCertificateReply renew() {
    GroupReplica root = resolver.root();
    // Read the clock first, and then confirm the state with a quorum: any revocation that the check
    // of the caller misses is later than the new certificate and covers it.
    Instant now = Instant.ofEpochMilli(mutations.nowMillis());
    var _ = resolver.linearizableSnapshot();
    resolver.caller();
    PeerIdentity identity = RequestResolver.identity();
    PeerCertificate current = PeerCertificate.CURRENT.get();
    if (identity.role().isServer()
        || Impersonation.CLAIM.get() != null
        || current.token().isPresent()
        || current
            .notBefore()
            .plus(CertificateAuthority.USER_VALIDITY)
            .isAfter(current.notAfter())) {
      throw new RpcException(
          ErrorCode.ROLE_REFUSED, "only a user's own 90-day certificate can be renewed");
    }
    if (now.isBefore(current.notBefore().plus(MIN_AGE))) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED,
          "the certificate is less than a day old according to the cluster's clock");
    }
    try {
      X509Certificate renewed =
          certificates
              .loadCa(root)
              .issue(identity, current.key(), List.of(), now.minus(ServerCertificates.BACKDATE));
      Audit.record(identity.principal(), "RenewCertificate", "done");
      return RenewCertificateReply.newBuilder()
          .setCertificate(Pem.encode("CERTIFICATE", renewed.getEncoded()))
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }
}
