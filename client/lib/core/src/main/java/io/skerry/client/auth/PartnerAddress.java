package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;

/// Converts the description of a mirror partner to what a call to its join port needs.
final class PartnerAddress {
  private PartnerAddress() {}

  static JoinToken of(PartnerSite partner, String secret) throws SkerryException {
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
