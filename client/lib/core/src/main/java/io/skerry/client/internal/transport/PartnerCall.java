package io.skerry.client.internal.transport;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;

/// Reaches the join port of a mirror partner.
public final class PartnerCall {
  private PartnerCall() {}

  /// Returns what a [JoinCall] needs to present a secret to the partner.
  public static JoinToken address(PartnerSite partner, String secret) throws SkerryException {
    try {
      if (partner.joinServers().isEmpty()) {
        throw new GeneralSecurityException("it has no address");
      }
      String ca = JoinToken.fingerprint(TrustBundle.parse(partner.caPem()).newest());
      return new JoinToken(partner.cluster(), ca, partner.joinServers(), secret);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT,
          "",
          "the description of site " + partner.name() + " is invalid: " + e.getMessage(),
          e);
    }
  }
}
