package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.identity.AccessTokens;
import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.model.User;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.Revocations;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Issues short-lived certificates in exchange for access tokens (ADR 0040). Nothing is written, so
/// retries are safe, even across a leader change.
final class TokenExchange {
  /// Long enough for a client to renew the certificate before it expires.
  private static final Duration MIN_LIFE = Duration.ofSeconds(10);

  /// Target number of certificates per token lifetime, so that short-lived tokens are revalidated
  /// sooner.
  private static final int CERTIFICATES = 4;

  private final GroupCalls calls;
  private final Mutations mutations;
  private final ServerCertificates certificates;
  private final AdvertisedServers voters;

  TokenExchange(GroupCalls calls, Mutations mutations, KeyRing keys, AdvertisedServers voters) {
    this.calls = calls;
    this.mutations = mutations;
    this.certificates = new ServerCertificates(calls, keys);
    this.voters = voters;
  }

  /// A token and its user, read from the same view.
  private record Holder(User user, AccessToken token) {}

  /// @param key a public key whose possession the caller has proved
  JoinReply certificate(GroupReplica root, JoinRequest request, PublicKey key) {
    // Read the clock before the token, so that a concurrent revocation postdates the certificate.
    long now = mutations.nowMillis();
    String hash = HexFormat.of().formatHex(JoinHandlers.sha256(request.getSecret().toByteArray()));
    Holder holder =
        calls
            .read(root, view -> holder(view, request.getUser(), hash))
            .filter(found -> found.token().alive(now))
            .orElseThrow(
                () ->
                    new RpcException(
                        ErrorCode.TOKEN_REFUSED,
                        "the access token is unknown, revoked or expired; create a new one with: skerry token create access"));
    Instant at = Revocations.issue(now, holder.user().revokedAtMillis());
    Instant until = at.plus(life(holder.token(), now));
    try {
      CertificateAuthority authority = authority(root);
      PeerIdentity identity = new PeerIdentity(voters.cluster(), Role.USER, holder.user().name());
      CertificateAuthority.Pass pass =
          new CertificateAuthority.Pass(holder.token().id(), holder.token().scope(), until);
      CertificateAuthority.Issue issue = CertificateAuthority.Issue.passing(at, pass);
      byte[] certificate = authority.issue(identity, key, List.of(), issue).getEncoded();
      return JoinReply.newBuilder()
          .setCertificateChain(Pem.encode("CERTIFICATE", certificate))
          .setAuthority(Pem.encode("CERTIFICATE", authority.certificate().getEncoded()))
          .setName(identity.name())
          .setRole(identity.role().word())
          .addAllMetadataServers(voters.addresses())
          .addAllJoinServers(voters.joinAddresses())
          .setServerTimeMillis(now)
          .setExpiresAtMillis(until.toEpochMilli())
          .setTokenId(holder.token().id())
          .setTokenExpiresAtMillis(holder.token().expiresAtMillis())
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }

  private static Optional<Holder> holder(StateReader view, String name, String hash) {
    return view.get(User.key(name))
        .flatMap(
            user ->
                view.get(AccessToken.key(user.uid(), hash)).map(token -> new Holder(user, token)));
  }

  private static Duration life(AccessToken token, long now) {
    Duration part =
        Duration.ofMillis((token.expiresAtMillis() - token.createdAtMillis()) / CERTIFICATES);
    Duration wanted = part.compareTo(MIN_LIFE) < 0 ? MIN_LIFE : part;
    Duration left = Duration.ofMillis(token.expiresAtMillis() - now);
    return List.of(wanted, left, AccessTokens.MAX_CERTIFICATE_LIFE).stream()
        .min(Duration::compareTo)
        .orElseThrow();
  }

  CertificateAuthority authority(GroupReplica root) throws GeneralSecurityException {
    return certificates.authority(root);
  }
}
