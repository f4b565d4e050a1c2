package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Turns a join token into an identity: generates a key here and has its certificate signed by the
/// cluster. The token's secret is shown only to a server that proved to belong to the token's
/// cluster.
public final class JoinClient {
  private JoinClient() {}

  /// @param hosts names and addresses under which a server will be reached; empty for a user
  public static JoinedIdentity join(String tokenText, List<String> hosts, Duration timeout)
      throws SkerryException {
    return join(tokenText, JoinKey.create(), hosts, timeout);
  }

  /// Joins with a key that the caller keeps, so that he can repeat the call with the same token and
  /// key, as often as it takes, if its answer is lost.
  ///
  /// @param hosts as above; the same in every repetition
  public static JoinedIdentity join(
      String tokenText, JoinKey key, List<String> hosts, Duration timeout) throws SkerryException {
    try {
      JoinToken token = JoinToken.parse(tokenText);
      return identity(
          token, key.pair(), new JoinCall(token, key.pair(), hosts, timeout.toMillis()).ask());
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  private static JoinedIdentity identity(JoinToken token, KeyPair key, JoinReply reply) {
    return new JoinedIdentity(
        token.cluster(),
        reply.getName(),
        reply.getRole(),
        reply.getSite(),
        reply.getRack(),
        reply.getCertificateChain(),
        Pem.encode("PRIVATE KEY", key.getPrivate().getEncoded()),
        reply.getAuthority(),
        reply.getMetadataServersList(),
        founded(reply));
  }

  private static Optional<JoinedIdentity.Founded> founded(JoinReply reply) {
    if (reply.getServersCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new JoinedIdentity.Founded(
            reply.getIncarnation(),
            reply.getDataGroups(),
            reply.getServersList().stream()
                .map(
                    server ->
                        new JoinedIdentity.Server(
                            server.getName(), server.getAddress(), server.getJoinAddress()))
                .toList(),
            reply.getSettingsMap()));
  }
}
