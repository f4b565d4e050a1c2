package io.skerry.transport.security;

import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.TokenScope;
import java.util.Optional;
import java.util.Set;

/// The credential for which a certificate was issued.
///
/// @param id the credential's public identifier, not its secret
/// @param namespaces for a credential that a mirror link carried, the IDs of the only namespaces in
///   which it worked when the certificate was issued
public record PresentedCredential(
    CredentialKind kind, String id, TokenScope scope, Optional<Set<Integer>> namespaces) {
  /// Describes a credential that no mirror link limits.
  public PresentedCredential(CredentialKind kind, String id, TokenScope scope) {
    this(kind, id, scope, Optional.empty());
  }

  /// Returns whether the certificate is a device's own. Others are short-lived and cannot be
  /// renewed.
  public boolean isDevice() {
    return kind == CredentialKind.DEVICE;
  }

  /// Returns whether this is a device or a browser session. Only these can manage credentials.
  public boolean isPersonal() {
    return isDevice() || kind == CredentialKind.SESSION;
  }
}
