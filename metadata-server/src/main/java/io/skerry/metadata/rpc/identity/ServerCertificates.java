package io.skerry.metadata.rpc.identity;

import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renews server certificates through heartbeat responses (ADR 0006).
public final class ServerCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificates.class);

  /// Renewed certificates are backdated so that a revocation that is timestamped but not yet
  /// committed covers them too.
  static final Duration BACKDATE = Duration.ofMinutes(10);

  private final GroupCalls calls;
  private final KeyRing keys;

  public ServerCertificates(GroupCalls calls, KeyRing keys) {
    this.calls = calls;
    this.keys = keys;
  }

  /// Adds a renewed certificate to the response if the request contains the current one. A failed
  /// renewal is logged and does not fail the heartbeat.
  public HeartbeatReply withRenewal(
      GroupReplica root, HeartbeatRequest request, PeerIdentity caller, HeartbeatReply reply) {
    if (request.getCertificate().isEmpty() || reply.getRemoved()) {
      return reply;
    }
    try {
      X509Certificate current = Pem.certificates(request.getCertificate()).get(0);
      if (!PeerIdentity.of(current).equals(Optional.of(caller))) {
        throw new GeneralSecurityException("the certificate does not belong to the caller");
      }
      Instant now = Instant.ofEpochMilli(reply.getTimeMillis());
      if (Optional.ofNullable(PeerCertificate.CURRENT.get())
          .filter(
              presented ->
                  CertificateRenewal.isInRenewalWindow(
                      presented.notBefore(), presented.notAfter(), now))
          .isEmpty()) {
        throw new GeneralSecurityException(
            "renewal is not due yet according to the leader's clock");
      }
      X509Certificate renewed = loadCa(root).renew(current, now.minus(BACKDATE));
      Audit.record(caller.principal(), "RenewCertificate", "done");
      return reply.toBuilder()
          .setCertificateChain(Pem.encode("CERTIFICATE", renewed.getEncoded()))
          .build();
    } catch (GeneralSecurityException e) {
      LOG.atWarn()
          .addKeyValue("server", caller.principal())
          .addKeyValue("error", e.getMessage())
          .log("certificate renewal rejected");
      return reply;
    }
  }

  /// Loads the cluster's CA, including its private key.
  CertificateAuthority loadCa(GroupReplica root) throws GeneralSecurityException {
    Optional<Secret> key =
        calls.readApplied(root, view -> view.get(Secret.key(Secret.Kind.CA_KEY, 1)));
    Optional<Secret> certificate =
        calls.readApplied(root, view -> view.get(Secret.key(Secret.Kind.CA_CERTIFICATE, 1)));
    return keys.ca(key.orElseThrow(), certificate.orElseThrow());
  }
}
