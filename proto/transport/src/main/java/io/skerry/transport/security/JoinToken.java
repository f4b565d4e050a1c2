package io.skerry.transport.security;

import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.Secret;
import io.skerry.proto.types.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/// A single-use credential that an administrator issues to a joining node or user. The text form is
/// `skj1.` followed by the base64url encoding of the newline-separated fields. Immutable.
///
/// @param caFingerprint SHA-256 of the CA certificate, in lower-case hex
/// @param servers join addresses, as `host:port`
/// @param secret the base64url-encoded secret
public record JoinToken(String cluster, String caFingerprint, List<String> servers, String secret)
    implements Secret {
  static final String PREFIX = "skj1.";

  public JoinToken {
    servers = List.copyOf(servers);
  }

  /// Returns a token for the same cluster.
  public JoinToken withSecret(String value) {
    return new JoinToken(cluster, caFingerprint, servers, value);
  }

  public String text() {
    String plain = String.join("\n", cluster, caFingerprint, String.join(",", servers), secret);
    return PREFIX
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(plain.getBytes(StandardCharsets.UTF_8));
  }

  /// Parses the text form.
  ///
  /// @throws IllegalArgumentException if the text is malformed; the message is suitable for users
  public static JoinToken parse(String text) {
    String trimmed = SavedText.token(text);
    if (trimmed.startsWith(MirrorToken.PREFIX)) {
      throw new IllegalArgumentException(
          "this is a mirror token; use it with skerry mirror create");
    }
    if (!trimmed.startsWith(PREFIX)) {
      throw new IllegalArgumentException("not a join token: it must begin with " + PREFIX);
    }
    String[] fields;
    try {
      byte[] plain = Base64.getUrlDecoder().decode(trimmed.substring(PREFIX.length()));
      fields = new String(plain, StandardCharsets.UTF_8).split("\n", -1);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("not a join token: it is malformed", e);
    }
    if (fields.length != 4) {
      throw new IllegalArgumentException("not a join token: it is incomplete");
    }
    return new JoinToken(fields[0], fields[1], List.of(fields[2].split(",")), fields[3]);
  }

  /// Returns the fingerprint of a CA certificate in the format of [#caFingerprint].
  public static String fingerprint(X509Certificate ca) {
    try {
      return Sha256.hex(ca.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot hash the CA certificate", e);
    }
  }

  /// Omits the secret, so that a token cannot leak into a log.
  @Override
  public String toString() {
    return "JoinToken[cluster=" + cluster + "]";
  }
}
