package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.EnrollCall;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.EnrollmentSecret;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.Pem;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Exchanges a join token for an identity: generates a key pair locally and has the cluster issue a
/// certificate. The token's secret is sent only after the server has been verified against the
/// token's CA fingerprint. Thread-safe.
public final class JoinClient {
  private JoinClient() {}

  /// Joins a cluster with a new key pair.
  ///
  /// @param tokenText a single-use join token
  /// @param hosts host names and addresses of a joining server; empty for a user
  /// @param timeout maximum time to wait for a response
  /// @throws SkerryException INVALID_ARGUMENT if the token is malformed; TOKEN_REFUSED if it is
  ///   expired or used; UNAVAILABLE if no server responds
  public static JoinedIdentity join(String tokenText, List<String> hosts, Duration timeout)
      throws SkerryException {
    return join(tokenText, JoinKey.create(), hosts, timeout);
  }

  /// Like [#join(String, List, Duration)], with a key supplied by the caller. If the response is
  /// lost, the call can be retried with the same token, key and hosts.
  public static JoinedIdentity join(
      String tokenText, JoinKey key, List<String> hosts, Duration timeout) throws SkerryException {
    try {
      JoinToken token = JoinToken.parse(tokenText);
      return identity(
          token,
          key.pair(),
          JoinCall.forJoin(token, key.pair(), hosts, timeout.toMillis()).execute());
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  /// Obtains a join token for the secret's role that only `key` can redeem. The call can be
  /// repeated with the same key until the server has first started.
  ///
  /// @param servers join addresses, as `host:port`; each is tried once
  /// @throws SkerryException TOKEN_REFUSED if the secret is wrong; ALREADY_EXISTS if another server
  ///   has the name; UNAVAILABLE if no leader proves that it knows the secret
  public static String enroll(
      List<String> servers, EnrollmentSecret secret, String name, JoinKey key)
      throws SkerryException {
    return new EnrollCall(secret, name, key.pair().getPublic()).execute(servers);
  }

  private static JoinedIdentity identity(JoinToken token, KeyPair key, JoinReply reply) {
    return new JoinedIdentity(
        token.cluster(),
        reply.getName(),
        WireEnum.ROLE.decode(reply.getRole()),
        reply.getSite(),
        reply.getRack(),
        reply.getCertificateChain(),
        Pem.encode("PRIVATE KEY", key.getPrivate().getEncoded()),
        reply.getCaCertificate(),
        reply.getMetadataServersList(),
        bootstrapConfig(reply));
  }

  private static Optional<JoinedIdentity.BootstrapConfig> bootstrapConfig(JoinReply reply) {
    if (reply.getServersCount() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new JoinedIdentity.BootstrapConfig(
            reply.getIncarnation(),
            reply.getDataGroups(),
            reply.getServersList().stream()
                .map(server ->
                    new JoinedIdentity.Server(
                        server.getName(), server.getAddress(), server.getJoinAddress()))
                .toList(),
            reply.getSettingsMap()));
  }
}
