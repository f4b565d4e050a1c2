package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.User;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedToken;
import io.skerry.transport.security.Revocations;
import java.util.Optional;

/// Checks certificates against the revocations in the root group. Revocation is permanent, so a
/// stale snapshot never rejects a valid certificate.
final class RevocationCheck {
  private RevocationCheck() {}

  /// Returns the error for a certificate that was revoked or whose node was removed; otherwise
  /// empty.
  static Optional<RpcException> why(RootGroupSnapshot rows, PeerCertificate shown) {
    PeerIdentity who = shown.identity().orElseThrow();
    return who.role().server()
        ? rows.nodeEver(who.role(), who.name()).flatMap(node -> why(node, shown))
        : rows.user(who.name()).flatMap(user -> why(rows, user, shown));
  }

  private static Optional<RpcException> why(Node node, PeerCertificate shown) {
    if (node.duty() == Node.Duty.REMOVED) {
      return refusal(
          ErrorCode.ROLE_REFUSED,
          "node %s was removed from the cluster; stop it, or join under another name"
              .formatted(node.name()));
    }
    if (Revocations.revoked(shown.since(), node.revokedAtMillis())) {
      return refusal(
          ErrorCode.UNAUTHENTICATED,
          "the certificate of %s was revoked; rejoin with a token from: skerry token create %s %s"
              .formatted(node.name(), node.role().word(), node.name()));
    }
    return Optional.empty();
  }

  private static Optional<RpcException> why(
      RootGroupSnapshot rows, User user, PeerCertificate shown) {
    if (shown.token().map(PresentedToken::id).filter(rows::tokenRevoked).isPresent()) {
      return refusal(
          ErrorCode.UNAUTHENTICATED, "the access token of " + user.name() + " was revoked");
    }
    if (Revocations.revoked(shown.since(), user.revokedAtMillis())) {
      return refusal(
          ErrorCode.UNAUTHENTICATED,
          "the certificate of "
              + user.name()
              + " was revoked; ask an administrator for a new token: skerry token create user "
              + user.name());
    }
    return Optional.empty();
  }

  private static Optional<RpcException> refusal(ErrorCode code, String reason) {
    return Optional.of(new RpcException(code, reason));
  }
}
