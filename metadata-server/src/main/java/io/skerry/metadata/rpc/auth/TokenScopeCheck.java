package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.identity.CreateCredential;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PresentedCredential;
import java.util.Optional;

/// Enforces the scope of the caller's credential or mirror identity. Other certificates have full
/// scope.
final class TokenScopeCheck {
  private static final int ROOT_GROUP = 0;

  private TokenScopeCheck() {}

  static TokenScope currentScope() {
    return Optional.ofNullable(PeerCertificate.CURRENT.get())
        .flatMap(PeerCertificate::credential)
        .map(PresentedCredential::scope)
        .orElse(TokenScope.FULL);
  }

  static Optional<String> mirrorNamespace() {
    return Optional.ofNullable(AuthorizationInterceptor.CALLER.get())
        .filter(identity -> identity.role() == Role.MIRROR)
        .map(identity -> MirrorAccount.parse(identity.name()).orElseThrow().namespace());
  }

  private static String noun() {
    return PeerCertificate.CURRENT.get().credential().orElseThrow().kind().noun();
  }

  static boolean covers(String namespace) {
    return currentScope().covers(namespace);
  }

  /// Returns the namespace that a request refers to. The visitor of a share link is not told its
  /// name, and may use any.
  static String namespaceMeant(String requested) {
    PeerCertificate certificate = PeerCertificate.CURRENT.get();
    return certificate != null && certificate.isLink() ? currentScope().namespace() : requested;
  }

  static void requireNamespace(String name) {
    Optional<String> mirrored = mirrorNamespace();
    if (mirrored.isPresent() && !mirrored.get().equals(name)) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "the mirror identity is restricted to namespace \"" + mirrored.get() + "\"");
    }
    TokenScope scope = currentScope();
    if (!scope.covers(name)) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "the " + noun() + " is restricted to namespace \"" + scope.namespace() + "\"");
    }
  }

  /// Rejects a command outside the token's scope. Called for every client command.
  static void requirePermitted(GroupReplica replica, ClientCommand command) {
    TokenScope scope = currentScope();
    // That command compares the scopes itself.
    if (scope.equals(TokenScope.FULL) || command instanceof CreateCredential) {
      return;
    }
    // The root group holds no files, so a scoped token may only clean up there.
    boolean mayWrite = replica.group() != ROOT_GROUP && !scope.readOnly();
    if (!mayWrite && command.properties().effect().needsWriteAccess()) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "the operation is outside the " + noun() + "'s scope: " + scope);
    }
  }
}
