package io.skerry.daemon.heartbeat;

import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Release;
import io.skerry.proto.wire.WireEnum;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a heartbeat that all server roles share: identity, clock and certificate renewal.
/// Use one instance per run of a server; the leader tells runs apart by its random id. Thread-safe.
public final class HeartbeatSource {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSource.class);

  private final long process = new SecureRandom().nextLong();
  private final NodeProfile profile;
  private final CertificateRenewal certificate;
  private final InstantSource clock;

  public HeartbeatSource(NodeProfile profile, CertificateRenewal certificate, InstantSource clock) {
    this.profile = profile;
    this.certificate = certificate;
    this.clock = clock;
  }

  /// Returns a request with the shared fields set. It asks for a new certificate if one is due.
  public HeartbeatRequest.Builder newRequest() {
    return HeartbeatRequest.newBuilder()
        .setFormatLevel(FormatLevel.supported())
        .setVersion(Release.version())
        .setInstanceId(process)
        .setCluster(profile.cluster())
        .setName(profile.name())
        .setRole(WireEnum.ROLE.encode(profile.role()))
        .setSite(profile.site())
        .setRack(profile.rack())
        .setAddress(profile.address())
        .setClockMillis(clockMillis())
        .setCertificateExpiresAtMillis(certificate.expiresAt().toEpochMilli())
        .setTrustId(certificate.trustId())
        .setNewPublicKey(certificate.newPublicKey())
        .setCertificate(certificate.requestIfDue());
  }

  long clockMillis() {
    return clock.millis();
  }

  /// Installs the certificate in the response, if any. On failure, logs and keeps the current one.
  public void renewCertificate(HeartbeatReply response) {
    try {
      if (certificate.install(response.getCertificateChain(), response.getCaCertificates())) {
        LOG.atInfo().addKeyValue("expires", certificate.expiresAt()).log("certificate renewed");
      }
    } catch (GeneralSecurityException | IOException e) {
      LOG.atError().addKeyValue("error", e.toString()).log("certificate renewal failed");
    }
  }

  Subject subject() {
    return Subject.server(profile.role(), profile.name());
  }
}
