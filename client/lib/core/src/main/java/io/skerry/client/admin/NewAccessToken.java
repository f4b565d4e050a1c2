package io.skerry.client.admin;

import io.skerry.proto.types.Secret;

/// A newly created access token.
///
/// @param text the secret to pass to `TokenLogin`; it cannot be retrieved again
/// @param status the token's public attributes
public record NewAccessToken(String text, CredentialStatus status) implements Secret {
  @Override
  public String toString() {
    return "NewAccessToken[" + status + ']';
  }
}
