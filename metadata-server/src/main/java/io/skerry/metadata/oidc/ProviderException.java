package io.skerry.metadata.oidc;

import org.jspecify.annotations.Nullable;

/// A call to the identity provider failed. The message is one line and contains no secret.
public final class ProviderException extends Exception {
  private static final long serialVersionUID = 1L;
  private static final int MAX_LENGTH = 400;

  /// What a failure says about the provider.
  public enum Kind {
    /// The provider is unreachable, or does not work with these settings.
    FAILING,
    /// The provider rejected the code or refresh token.
    GRANT_REFUSED,
    /// The provider answered with a token that is not valid for this request.
    TOKEN_INVALID
  }

  private final Kind kind;

  ProviderException(Kind kind, String message, @Nullable Throwable cause) {
    super(printable(message), cause);
    this.kind = kind;
  }

  static ProviderException failing(String message) {
    return new ProviderException(Kind.FAILING, message, null);
  }

  public Kind kind() {
    return kind;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }

  private static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_LENGTH)).replaceAll("\\p{Cc}", " ");
  }
}
