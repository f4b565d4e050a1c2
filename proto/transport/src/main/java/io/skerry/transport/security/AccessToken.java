package io.skerry.transport.security;

import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// A reusable credential with which a program acts as a user. It is exchanged for certificates that
/// are valid for at most one hour. The text form is `ska1.USER.PAYLOAD`, both parts in base64url,
/// with the payload of a [JoinToken]. Immutable.
///
/// @param joinToken the cluster, CA fingerprint, join addresses and secret
public record AccessToken(String user, JoinToken joinToken) implements Secret {
  private static final String PREFIX = "ska1.";

  public String text() {
    String name =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(user.getBytes(StandardCharsets.UTF_8));
    return PREFIX + name + '.' + joinToken.text().substring(JoinToken.PREFIX.length());
  }

  /// Returns whether the text starts with the access token prefix. Does not validate the rest.
  public static boolean hasPrefix(String text) {
    return SavedText.token(text).startsWith(PREFIX);
  }

  /// Parses the text form.
  ///
  /// @throws IllegalArgumentException if the text is malformed; the message is suitable for users
  public static AccessToken parse(String text) {
    if (!hasPrefix(text)) {
      throw new IllegalArgumentException("not an access token: it must begin with " + PREFIX);
    }
    String[] parts = SavedText.token(text).split("\\.", -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException("not an access token: it is incomplete");
    }
    try {
      String user = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
      return new AccessToken(user, JoinToken.parse(JoinToken.PREFIX + parts[2]));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("not an access token: it is malformed", e);
    }
  }

  /// Omits the secret.
  @Override
  public String toString() {
    return "AccessToken[" + user + " at " + joinToken.cluster() + ']';
  }
}
