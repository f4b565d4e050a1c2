package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.command.identity.RevokeAccessToken;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PresentedToken;
import java.util.Optional;

/// Keeps a caller within what his access token permits of what its user may. Everybody who came
/// with a certificate of his own may do all.
final class TokenScopeCheck {
  /// The group that has users, tokens and the cluster itself.
  private static final int ROOT = 0;

  private TokenScopeCheck() {}

  private static TokenScope shown() {
    return Optional.ofNullable(PeerCertificate.SHOWN.get())
        .flatMap(PeerCertificate::token)
        .map(PresentedToken::scope)
        .orElse(TokenScope.FULL);
  }

  /// What limits the caller; empty if nothing does.
  static String words() {
    TokenScope scope = shown();
    return scope.equals(TokenScope.FULL) ? "" : scope.toString();
  }

  static void requireNamespace(String name) {
    TokenScope scope = shown();
    if (!scope.covers(name)) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED,
          "the access token is for namespace \"" + scope.namespace() + "\" only");
    }
  }

  /// Called for every command that somebody asks for.
  static void requirePermitted(GroupReplica replica, Command command) {
    TokenScope scope = shown();
    if (scope.equals(TokenScope.FULL)) {
      return;
    }
    boolean permitted =
        replica.group() == ROOT
            ? command instanceof RevokeAccessToken // which takes only this one back
            : !scope.readOnly() || harmless(command);
    if (!permitted) {
      throw new RpcException(
          ErrorCode.PERMISSION_DENIED, "the access token does not permit this: " + scope);
    }
  }

  /// Whether who only reads needs it, or who may write no longer.
  static boolean harmless(Command command) {
    return command instanceof ReleaseLocks
        || command instanceof CloseForWrite
        || command instanceof ReleaseAllocations
        || (command instanceof AcquireLock take && !take.wish().exclusive());
  }
}
