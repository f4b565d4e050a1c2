package io.skerry.metadata.rpc.identity;

import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renews server certificates and distributes the trusted CAs through heartbeat responses (ADR
/// 0006, ADR 0038).
public final class ServerCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificates.class);

  private final RequestResolver resolver;
  private final CredentialIssuer issuer;
  private final HeartbeatTracker heartbeats;

  public ServerCertificates(HandlerDependencies shared, HeartbeatTracker heartbeats) {
    this.resolver = shared.resolver();
    this.issuer = new CredentialIssuer(shared);
    this.heartbeats = heartbeats;
  }

  /// Adds the CAs to the response if the caller's are outdated, and a renewed certificate if the
  /// request contains the current one. A failed renewal is logged and does not fail the heartbeat.
  public HeartbeatReply withRenewal(
      HeartbeatRequest request, PeerIdentity caller, HeartbeatReply reply) {
    Optional<TrustBundle> trust = resolver.snapshot().keys().trust();
    if (trust.isEmpty() || reply.getRemoved()) {
      return reply;
    }
    HeartbeatReply.Builder result = reply.toBuilder();
    boolean current = request.getTrustId().equals(trust.get().id());
    heartbeats.recordTrust(caller.principal(), current ? request.getTrustId() : "");
    if (!current) {
      result.setCaCertificates(trust.get().pem());
    }
    if (request.getCertificate().isEmpty()) {
      return result.build();
    }
    try {
      result.setCertificateChain(
          trust.get().isCurrent(PeerCertificate.CURRENT.get().chain().leaf())
              ? renew(Instant.ofEpochMilli(reply.getTimeMillis()))
              : issuer.move(Pem.publicKey(request.getNewPublicKey())));
    } catch (GeneralSecurityException | RpcException e) {
      LOG.atWarn()
          .addKeyValue("server", caller.principal())
          .addKeyValue("error", e.getMessage())
          .log("certificate renewal rejected");
    }
    return result.build();
  }

  private String renew(Instant now) throws GeneralSecurityException {
    PeerCertificate presented = PeerCertificate.CURRENT.get();
    if (!CertificateRenewal.isInRenewalWindow(presented.notBefore(), presented.notAfter(), now)) {
      throw new GeneralSecurityException("renewal is not due yet according to the leader's clock");
    }
    CertificateAuthority ca = issuer.loadCa();
    String chain =
        ca.chain(ca.renew(presented.chain().leaf(), now.minus(CredentialIssuer.BACKDATE)));
    Audit.record(CurrentCall.identity().principal(), "RenewCertificate", "done");
    return chain;
  }
}
