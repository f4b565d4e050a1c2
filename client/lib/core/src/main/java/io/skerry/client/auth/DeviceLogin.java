package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.time.SuspendAwareClock;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.PresentedCredential;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Authenticates a device at a mirror partner of the cluster that it joined; pass it to
/// `ClientConfig.ofToken`. The device proves possession of its key, and gets a certificate with the
/// user role that lasts an hour and is renewed at half that time. Thread-safe.
public final class DeviceLogin implements Login {
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(15);

  private final String id;
  private final KeyPair key;
  private Certificate certificate;
  private long renewAtNanos;

  /// @param address for the next exchange; follows replaced servers and a CA rotation
  private record Certificate(JoinToken address, MutualTls tls, JoinReply reply) {}

  private DeviceLogin(String id, KeyPair key, Certificate first) {
    this.id = id;
    this.key = key;
    this.certificate = first;
    this.renewAtNanos = renewalTime(first);
  }

  /// Obtains the first certificate.
  ///
  /// @param device the device's identity at any cluster. Its certificate may have expired, which
  ///   [IdentityFiles#read] permits.
  /// @param timeout maximum time to wait for a response
  /// @throws SkerryException TOKEN_REFUSED if the partner does not accept the device, or the
  ///   identity is not that of a device; UNAVAILABLE if no server responds
  public static DeviceLogin login(MutualTls device, PartnerSite partner, Duration timeout)
      throws SkerryException {
    X509Certificate leaf = device.chain().get(0);
    String id =
        PeerIdentity.credential(leaf)
            .filter(PresentedCredential::isDevice)
            .orElseThrow(
                () ->
                    new SkerryException(
                        ErrorCode.TOKEN_REFUSED,
                        "",
                        "site "
                            + partner.name()
                            + " accepts only devices that joined with a token"))
            .id();
    KeyPair key = new KeyPair(leaf.getPublicKey(), device.key());
    return new DeviceLogin(id, key, exchange(PartnerAddress.of(partner, ""), id, key, timeout));
  }

  private static Certificate exchange(JoinToken address, String id, KeyPair key, Duration timeout)
      throws SkerryException {
    try {
      JoinReply reply = new JoinCall(address, id, key, timeout.toMillis()).execute();
      TrustBundle trust = TrustBundle.parse(reply.getCaCertificate());
      return new Certificate(
          new JoinToken(
              address.cluster(),
              JoinToken.fingerprint(trust.newest()),
              reply.getJoinServersCount() == 0 ? address.servers() : reply.getJoinServersList(),
              ""),
          new MutualTls(key.getPrivate(), Pem.certificates(reply.getCertificateChain()), trust),
          reply);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INTERNAL, "", "cannot obtain a certificate: " + e.getMessage(), e);
    }
  }

  private static long renewalTime(Certificate certificate) {
    JoinReply reply = certificate.reply();
    Duration ttl = Duration.ofMillis(reply.getExpiresAtMillis() - reply.getServerTimeMillis());
    return SuspendAwareClock.nanos() + ttl.toNanos() / 2;
  }

  /// Returns the name of the device's user at the partner.
  public synchronized String user() {
    return certificate.reply().getName();
  }

  @Override
  public synchronized String cluster() {
    return certificate.address().cluster();
  }

  @Override
  public synchronized List<String> servers() {
    return certificate.reply().getMetadataServersList();
  }

  /// Returns a time in the distant future, because a device is valid until it is revoked.
  @Override
  public synchronized Instant expiresAt() {
    return Instant.ofEpochMilli(certificate.reply().getTokenExpiresAtMillis());
  }

  @Override
  public synchronized MutualTls tls() {
    return certificate.tls();
  }

  @Override
  public synchronized MutualTls renewIfDue() {
    if (SuspendAwareClock.nanos() - renewAtNanos >= 0) {
      try {
        certificate = exchange(certificate.address(), id, key, RENEWAL_TIMEOUT);
        renewAtNanos = renewalTime(certificate);
      } catch (SkerryException e) {
        // Requests fail with the server's error once the old certificate is rejected.
        renewAtNanos = SuspendAwareClock.nanos() + RETRY_DELAY.toNanos();
      }
    }
    return certificate.tls();
  }

  @Override
  public DeviceLogin at(PartnerSite partner, Duration timeout) throws SkerryException {
    return login(tls(), partner, timeout);
  }

  @Override
  public String toString() {
    return "DeviceLogin[" + user() + " at " + cluster() + ']';
  }
}
