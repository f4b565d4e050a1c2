package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Secret;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// A short-lived certificate obtained with an access token.
///
/// @param id the token's public ID
/// @param servers gRPC addresses of metadata servers
/// @param ttl the certificate's remaining lifetime when issued, by the server's clock
/// @param last whether the certificate lasts until the token expires, so that renewal is pointless
record TokenCertificate(
    AccessToken token,
    String id,
    MutualTls tls,
    List<String> servers,
    Duration ttl,
    Instant tokenExpiresAt,
    boolean last)
    implements Secret {
  /// Requests a certificate. A token can be exchanged any number of times.
  ///
  /// @throws SkerryException TOKEN_REFUSED if the token is expired or revoked; UNAVAILABLE if no
  ///   server responds
  static TokenCertificate of(AccessToken token, Duration timeout) throws SkerryException {
    JoinKey key = JoinKey.create();
    try {
      JoinReply reply = new JoinCall(token, key.pair(), timeout.toMillis()).execute();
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
            TrustBundle.parse(reply.getCaCertificate()));
    JoinToken original = token.joinToken();
    // Refresh the addresses: the token's servers may all be replaced before the next renewal.
    JoinToken updated =
        reply.getJoinServersCount() == 0
            ? original
            : new JoinToken(
                original.cluster(),
                original.caFingerprint(),
                reply.getJoinServersList(),
                original.secret());
    return new TokenCertificate(
        new AccessToken(token.user(), updated),
        reply.getTokenId(),
        tls,
        reply.getMetadataServersList(),
        Duration.ofMillis(reply.getExpiresAtMillis() - reply.getServerTimeMillis()),
        Instant.ofEpochMilli(reply.getTokenExpiresAtMillis()),
        reply.getExpiresAtMillis() >= reply.getTokenExpiresAtMillis());
  }
}
