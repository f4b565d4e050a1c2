package io.skerry.transport.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// What a program shows that acts for a user without a certificate of its own: whose it is, and
/// where it is exchanged for certificates that live an hour at most, as often as wanted. As text:
/// "ska1.", the user and what a join token has, each in base64url.
///
/// @param place cluster, authority and secret
public record AccessToken(String user, JoinToken place) {
  private static final String PREFIX = "ska1.";

  public String text() {
    String name =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(user.getBytes(StandardCharsets.UTF_8));
    return PREFIX + name + '.' + place.text().substring(JoinToken.PREFIX.length());
  }

  /// Whether the text says of itself that it is an access token.
  public static boolean claimed(String text) {
    return text.strip().startsWith(PREFIX);
  }

  /// Reads the text form.
  ///
  /// @throws IllegalArgumentException if it is not one, with a message for a person
  public static AccessToken parse(String text) {
    if (!claimed(text)) {
      throw new IllegalArgumentException("not an access token: it must begin with " + PREFIX);
    }
    String[] parts = text.strip().split("\\.", -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException("not an access token: it is incomplete");
    }
    try {
      String user = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
      return new AccessToken(user, JoinToken.parse(JoinToken.PREFIX + parts[2]));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("not an access token: it is damaged", e);
    }
  }

  /// Without the secret.
  @Override
  public String toString() {
    return "AccessToken[" + user + " at " + place.cluster() + ']';
  }
}
