package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// What an access token was exchanged for: a certificate that ends soon, and where to get the next.
///
/// @param id of the token; no secret
/// @param servers gRPC addresses of metadata servers
/// @param life from now to the end of the certificate, by the server's clock
/// @param last the token ends with it
record TokenCertificate(
    AccessToken token,
    String id,
    MutualTls tls,
    List<String> servers,
    Duration life,
    Instant tokenEnds,
    boolean last) {
  /// Asks the cluster for a certificate; as often as wanted.
  ///
  /// @throws SkerryException TOKEN_REFUSED if the token is over, UNAVAILABLE if nobody answered
  static TokenCertificate of(AccessToken token, Duration timeout) throws SkerryException {
    JoinKey key = JoinKey.create();
    try {
      JoinReply reply = new JoinCall(token, key.pair(), timeout.toMillis()).ask();
      return of(token, key, reply);
    } catch (GeneralSecurityException e) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT, "", "the access token cannot be used: " + e.getMessage(), e);
    }
  }

  private static TokenCertificate of(AccessToken token, JoinKey key, JoinReply reply)
      throws GeneralSecurityException {
    MutualTls tls =
        new MutualTls(
            key.pair().getPrivate(),
            Pem.certificates(reply.getCertificateChain()),
            Pem.certificates(reply.getAuthority()).get(0));
    JoinToken place = token.place();
    // Those that the token names may all have been replaced by the time of the next exchange.
    JoinToken moved =
        reply.getJoinServersCount() == 0
            ? place
            : new JoinToken(
                place.cluster(),
                place.authorityFingerprint(),
                reply.getJoinServersList(),
                place.secret());
    return new TokenCertificate(
        new AccessToken(token.user(), moved),
        reply.getTokenId(),
        tls,
        reply.getMetadataServersList(),
        Duration.ofMillis(reply.getExpiresAtMillis() - reply.getServerTimeMillis()),
        Instant.ofEpochMilli(reply.getTokenExpiresAtMillis()),
        reply.getExpiresAtMillis() >= reply.getTokenExpiresAtMillis());
  }
}
