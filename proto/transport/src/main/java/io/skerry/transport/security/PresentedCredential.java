package io.skerry.transport.security;

import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.TokenScope;

/// The credential for which a certificate was issued.
///
/// @param id the credential's public identifier, not its secret
public record PresentedCredential(CredentialKind kind, String id, TokenScope scope) {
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
