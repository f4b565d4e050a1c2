package io.skerry.transport.security;

import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.Secret;

/// A single-use credential that is exchanged for a mirror identity. The text form is
/// `skm1.ID@NAMESPACE.PAYLOAD`, with the payload of a [JoinToken]. Immutable.
///
/// @param account the identity to expect; the cluster does not rely on it
public record MirrorToken(MirrorAccount account, JoinToken joinToken) implements Secret {
  static final String PREFIX = "skm1.";

  public String text() {
    return PREFIX + account.name() + '.' + joinToken.text().substring(JoinToken.PREFIX.length());
  }

  /// Parses the text form.
  ///
  /// @throws IllegalArgumentException if the text is malformed; the message is suitable for users
  public static MirrorToken parse(String text) {
    String trimmed = SavedText.token(text);
    if (!trimmed.startsWith(PREFIX)) {
      throw new IllegalArgumentException(
          "not a mirror token; create one at the other cluster: skerry mirror token NAMESPACE");
    }
    String body = trimmed.substring(PREFIX.length());
    int dot = body.lastIndexOf('.');
    try {
      return new MirrorToken(
          MirrorAccount.parse(body.substring(0, Math.max(0, dot)))
              .orElseThrow(IllegalArgumentException::new),
          JoinToken.parse(JoinToken.PREFIX + body.substring(dot + 1)));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the mirror token is incomplete or malformed", e);
    }
  }
}
