package io.skerry.client.internal.transport;

import io.grpc.StatusRuntimeException;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.FindHandoversRequest;
import io.skerry.proto.rpc.JoinServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.util.Map;

/// Reaches the join port of a mirror partner.
public final class PartnerCall {
  private static final long ATTEMPT_MILLIS = 2_000;

  private PartnerCall() {}

  /// Asks without a credential which namespaces have moved to the partner, and when. Tries each
  /// server once, and returns nothing if none responds.
  ///
  /// @param primaries the ID of each namespace's primary, as far as the client knows
  public static Map<String, Long> findHandovers(
      PartnerSite partner, Map<String, String> primaries) {
    var request = FindHandoversRequest.newBuilder().putAllPrimaries(primaries).build();
    for (String server : partner.joinServers()) {
      try {
        var trust = new PinnedCaVerifier(address(partner, "").caFingerprint());
        var method = JoinServiceGrpc.getFindHandoversMethod();
        return JoinCall.send(server, trust, method, request, ATTEMPT_MILLIS).getSinceMillisMap();
      } catch (SkerryException | StatusRuntimeException e) {
        // Try the next server.
      }
    }
    return Map.of();
  }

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
