package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.auth.Revocations;
import io.skerry.transport.security.PeerIdentity;
import java.util.Optional;

/// Checks certificates against the revocations in the root group. Revocation is permanent, so a
/// stale snapshot never rejects a valid certificate.
final class RevocationCheck {
  private RevocationCheck() {}

  /// Returns the error for a certificate that was revoked or whose node was removed; otherwise
  /// empty.
  static Optional<RpcException> check(RootGroupSnapshot rows, PeerCertificate certificate) {
    PeerIdentity identity = certificate.identity().orElseThrow();
    if (identity.role() == Role.MIRROR) {
      return rows.accounts()
          .account(Role.MIRROR, identity.name())
          .filter(account -> account.revokedAtMillis() > 0)
          .map(account ->
              account.linkDeleted()
                  ? new RpcException(
                      ErrorCode.MIRROR_DELETED,
                      "the link of " + identity.principal() + " was deleted")
                  : mirrorRefusal(identity, "was revoked"));
    }
    if (identity.role() == Role.GATEWAY) {
      return checkCredential(rows, certificate);
    }
    long deletedAt = rows.accounts().deletedUsers().getOrDefault(identity.name(), 0L);
    if (!identity.role().isServer()
        && Revocations.predatesRevocation(certificate.notBefore(), deletedAt)) {
      return refusal(
          ErrorCode.UNAUTHENTICATED,
          "user " + identity.name() + " was deleted after this certificate was issued");
    }
    return identity.role().isServer()
        ? rows.topology()
            .nodeIncludingRemoved(identity.role(), identity.name())
            .flatMap(node -> check(node, certificate))
        : rows.accounts().user(identity.name()).flatMap(user -> check(rows, user, certificate));
  }

  private static Optional<RpcException> check(Node node, PeerCertificate certificate) {
    if (node.adminState() == Node.AdminState.REMOVED) {
      return refusal(
          ErrorCode.NODE_REMOVED,
          "node %s was removed from the cluster; stop it, or join under another name"
              .formatted(node.name()));
    }
    if (Revocations.predatesRevocation(certificate.notBefore(), node.revokedAtMillis())) {
      return refusal(
          ErrorCode.UNAUTHENTICATED,
          "the certificate of %s was revoked; rejoin with a token from: %s"
              .formatted(
                  node.name(),
                  ShellCommand.of(
                      "skerry token create %s %s --rejoin", node.role().label(), node.name())));
    }
    return Optional.empty();
  }

  private static Optional<RpcException> check(
      RootGroupSnapshot rows, User user, PeerCertificate certificate) {
    if (Revocations.predatesRevocation(certificate.notBefore(), user.revokedAtMillis())) {
      return refusal(
          ErrorCode.UNAUTHENTICATED,
          "the certificate of "
              + user.name()
              + " was revoked; ask an administrator for a new token: "
              + ShellCommand.of(
                  "skerry token create %s %s",
                  certificate.identity().orElseThrow().role().label(), user.name()));
    }
    return checkCredential(rows, certificate);
  }

  private static Optional<RpcException> checkCredential(
      RootGroupSnapshot rows, PeerCertificate certificate) {
    String holder = certificate.identity().orElseThrow().name();
    return certificate
        .credential()
        .filter(it -> rows.credentials().isCredentialRevoked(it.id()))
        .flatMap(it ->
            refusal(
                ErrorCode.UNAUTHENTICATED,
                "the %s of %s was revoked".formatted(it.kind().noun(), holder)));
  }

  /// Returns the error for a certificate whose account is not admitted at present. Unlike a
  /// revocation this can end, so a stale snapshot may be wrong.
  static Optional<RpcException> suspension(RootGroupSnapshot rows, PeerCertificate certificate) {
    PeerIdentity identity = certificate.identity().orElseThrow();
    if (rows.awaitsReplay(identity.role())) {
      return Optional.of(
          RpcException.retry("the server is checking its external stores for withdrawn access"));
    }
    return rows.suspension(identity.role(), identity.name(), System.currentTimeMillis())
        .map(reason -> RpcException.beforeDeduplication(ErrorCode.SUSPENDED, reason));
  }

  static RpcException unknownDevice(PeerIdentity identity) {
    return new RpcException(
        ErrorCode.UNAUTHENTICATED,
        "this device was revoked, or joined after the backup from which the cluster"
            + " was restored; ask an administrator for a new token: "
            + ShellCommand.of(
                "skerry token create %s %s", identity.role().label(), identity.name()));
  }

  static RpcException unknownAccount(PeerIdentity identity) {
    return identity.role() == Role.MIRROR
        ? mirrorRefusal(identity, "was revoked, or lost in a restore")
        : new RpcException(
            ErrorCode.UNAUTHENTICATED, "user " + identity.name() + " does not exist");
  }

  private static RpcException mirrorRefusal(PeerIdentity identity, String reason) {
    return new RpcException(
        ErrorCode.UNAUTHENTICATED,
        ("the credential %s of cluster %s %s; unless the link was moved to another host,"
                + " pair it again with skerry mirror token and skerry mirror create")
            .formatted(identity.principal(), identity.cluster(), reason));
  }

  private static Optional<RpcException> refusal(ErrorCode code, String reason) {
    return Optional.of(new RpcException(code, reason));
  }
}
