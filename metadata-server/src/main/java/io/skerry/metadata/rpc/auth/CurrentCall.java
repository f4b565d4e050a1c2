package io.skerry.metadata.rpc.auth;

import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.PresentedCredential;
import java.util.Optional;

/// Reads what the certificate of the call on this thread says.
public final class CurrentCall {
  private CurrentCall() {}

  /// Returns the identity in the current call's certificate.
  public static PeerIdentity identity() {
    return Optional.ofNullable(AuthorizationInterceptor.CALLER.get())
        .orElseThrow(() -> new RpcException(ErrorCode.UNAUTHENTICATED, "no certificate"));
  }

  /// Returns the only namespace that the caller may access, if it is a mirror identity.
  public static Optional<String> mirrorNamespace() {
    return TokenScopeCheck.mirrorNamespace();
  }

  /// Returns the credential that the current call's certificate names.
  public static Optional<PresentedCredential> credential() {
    return PeerCertificate.CURRENT.get().credential();
  }

  /// Returns the ID of the caller's device, or an empty string if it has none.
  public static String deviceId() {
    return credential()
        .filter(PresentedCredential::isDevice)
        .map(PresentedCredential::id)
        .orElse("");
  }

  /// Returns whether the caller has the read-only operator role.
  public static boolean isOperator() {
    return identity().role() == Role.OPERATOR;
  }

  static boolean hasNoFileAccess() {
    return isOperator() || identity().role() == Role.GATEWAY;
  }
}
