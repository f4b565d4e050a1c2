package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.client.internal.transport.PartnerCall;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;

/// Authenticates a device at a mirror partner of the cluster that it joined; pass it to
/// `ClientConfig.ofToken`. The device proves possession of its key, and gets a certificate with the
/// user role. Thread-safe.
public final class DeviceLogin extends Login {
  private DeviceLogin(JoinToken credential, KeyPair key, Duration timeout) throws SkerryException {
    super(credential, () -> key, JoinCall::forDevice, timeout);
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
            .orElseThrow(() ->
                new SkerryException(
                    ErrorCode.TOKEN_REFUSED,
                    "",
                    "site " + partner.name() + " accepts only devices that joined with a token"))
            .id();
    KeyPair key = new KeyPair(leaf.getPublicKey(), device.key());
    return new DeviceLogin(PartnerCall.address(partner, id), key, timeout);
  }

  /// Returns the name of the device's user at the partner.
  public String user() {
    return reply().getName();
  }

  @Override
  public DeviceLogin at(PartnerSite partner, Duration timeout) throws SkerryException {
    return login(tls(), partner, timeout);
  }
}
