package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.JoinReply;
import io.skerry.proto.rpc.JoinRequest;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.security.PeerIdentity;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Issues short-lived certificates in exchange for access tokens (ADR 0008) and for the keys of
/// imported devices (ADR 0053). Nothing is written, so retries are safe, even across a leader
/// change.
final class TokenExchange {
  /// Long enough for a client to renew the certificate before it expires.
  private static final Duration MIN_TTL = Duration.ofSeconds(10);

  /// Target number of certificates per token lifetime, so that short-lived tokens are revalidated
  /// sooner.
  private static final int CERTIFICATES_PER_TOKEN = 4;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final CredentialIssuer issuer;
  private final AdvertisedServers servers;

  TokenExchange(HandlerDependencies shared, AdvertisedServers servers) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.issuer = new CredentialIssuer(shared);
    this.servers = servers;
  }

  /// A token and its user, read from the same view.
  private record Holder(User user, Credential token) {}

  /// @param key a public key whose possession the caller has proved
  JoinReply issueCertificate(GroupReplica root, JoinRequest request, PublicKey key) {
    // Read the clock before the token, so that a concurrent revocation postdates the certificate.
    long now = mutations.nowMillis();
    String hash = Sha256.hex(request.getSecret().toByteArray());
    Holder holder =
        calls
            .read(root, view -> holder(view, request.getUser(), hash))
            .or(() -> renamedHolder(root, request.getUser(), hash))
            .filter(found -> found.token().isValidAt(now))
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.TOKEN_REFUSED,
                    "the access token is unknown, revoked or expired; create a new one with:"
                        + " skerry token create access"));
    return issue(holder.token(), holder.user().revokedAtMillis(), key, now);
  }

  /// A token names its user as the cluster that created it does.
  private Optional<Holder> renamedHolder(GroupReplica root, String user, String hash) {
    List<String> names = resolver.snapshot().accounts().namesAtOtherSites(user);
    return calls.readApplied(
        root,
        view ->
            names.stream()
                .flatMap(name -> holder(view, name, hash).stream())
                .filter(it -> it.token().origin().isImported())
                .findFirst());
  }

  /// A local device is refused, because it would evade the expiry of its own certificate.
  ///
  /// @param key a public key whose possession the caller has proved for the request's secret
  JoinReply issueForDevice(JoinRequest request, PublicKey key) {
    byte[] context =
        (servers.cluster() + '/' + request.getDeviceId()).getBytes(StandardCharsets.UTF_8);
    if (!MessageDigest.isEqual(Sha256.of(context), request.getSecret().toByteArray())) {
      throw new RpcException(
          ErrorCode.TOKEN_REFUSED, "the proof of possession is for another cluster or device");
    }
    long now = mutations.nowMillis();
    RootGroupSnapshot rows = resolver.linearizableSnapshot();
    String keyHash = Sha256.hex(key.getEncoded());
    Credential device =
        rows.credentials()
            .credential(CredentialKind.DEVICE, request.getDeviceId())
            .filter(it -> it.origin().isImported())
            .filter(it -> it.detail().equals(Credential.Device.of(keyHash)))
            .orElseThrow(() ->
                new RpcException(
                    ErrorCode.TOKEN_REFUSED,
                    "this device was revoked, or no mirror link has carried it to this site;"
                        + " ask an administrator of this site for a join token"));
    return issue(device, rows.revokedAtMillis(Role.USER, device.name()), key, now);
  }

  /// Issues a certificate with the user role for a valid credential.
  ///
  /// @param revokedAtMillis the last revocation of its user
  /// @param now read before the credential
  JoinReply issue(Credential credential, long revokedAtMillis, PublicKey key, long now) {
    Instant issuedAt = Revocations.issueTime(now, revokedAtMillis);
    Instant expiresAt = issuedAt.plus(certificateTtl(credential, now));
    try {
      CertificateAuthority ca = issuer.loadCa();
      PeerIdentity identity = new PeerIdentity(servers.cluster(), Role.USER, credential.name());
      var issue =
          CertificateAuthority.Issuance.shortLived(
              issuedAt, expiresAt, CredentialIssuer.claim(credential));
      X509Certificate certificate = ca.issue(identity, key, List.of(), issue);
      return JoinReply.newBuilder()
          .setCertificateChain(ca.chain(certificate))
          .setCaCertificate(ca.trust().pem())
          .setName(identity.name())
          .setRole(WireEnum.ROLE.encode(identity.role()))
          .addAllMetadataServers(servers.addresses())
          .addAllJoinServers(servers.joinAddresses())
          .setServerTimeMillis(now)
          .setExpiresAtMillis(expiresAt.toEpochMilli())
          .setTokenId(credential.id())
          .setTokenExpiresAtMillis(credential.expiresAtMillis())
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }

  private static Optional<Holder> holder(StateReader view, String name, String hash) {
    return view.get(Credential.key(CredentialKind.TOKEN, Role.USER, name, Credential.idOf(hash)))
        .filter(token -> token.hasHash(hash))
        .flatMap(token -> view.get(User.key(name)).map(user -> new Holder(user, token)));
  }

  private static Duration certificateTtl(Credential token, long now) {
    Duration fraction =
        Duration.ofMillis(
            (token.expiresAtMillis() - token.createdAtMillis()) / CERTIFICATES_PER_TOKEN);
    Duration preferred = fraction.compareTo(MIN_TTL) < 0 ? MIN_TTL : fraction;
    Duration remaining = Duration.ofMillis(token.expiresAtMillis() - now);
    return List.of(preferred, remaining, CredentialRules.MAX_CERTIFICATE_TTL).stream()
        .min(Duration::compareTo)
        .orElseThrow();
  }
}
