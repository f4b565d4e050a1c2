package io.skerry.client.admin;

/// An access token that was made just now.
///
/// @param text the secret that a program needs to act for the user, see `TokenLogin`; it is told
///   this once
public record NewAccessToken(String text, AccessTokenStatus status) {
  @Override
  public String toString() {
    return "NewAccessToken[" + status + ']';
  }
}
