package io.skerry.metadata.security;

import io.skerry.proto.types.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// Derives the secrets of share links. None depends on a cluster key, so links survive rotations.
///
/// The URL holds the *secret*. A password is stretched to a *pass*, which a visitor presents from
/// then on. Only SHA-256 hashes of both are stored.
public final class LinkSecrets {
  /// Fewer than for a login, because an offline attack needs the link's secret as well as its row.
  private static final int ITERATIONS = 100_000;

  private static final int BYTES = 24;

  private LinkSecrets() {}

  /// Derives a secret from the creator's random seed, so that a retry yields the same link. Nobody
  /// can choose a secret, and thereby the ID of another credential.
  public static String secret(String user, byte[] seed) {
    byte[] digest = Sha256.of("link/" + user + '/' + HexFormat.of().formatHex(seed));
    return encode(Arrays.copyOf(digest, BYTES));
  }

  /// Stretches a password, which takes tens of milliseconds.
  ///
  /// @param salt known only to the servers; otherwise a visitor could compute and try passes
  ///   without the limit on attempts
  public static String pass(String secret, String salt, String password) {
    var spec =
        new PBEKeySpec(
            Normalizer.normalize(password, Normalizer.Form.NFKC).toCharArray(),
            (salt + secret).getBytes(StandardCharsets.UTF_8),
            ITERATIONS,
            BYTES * Byte.SIZE);
    try {
      return encode(
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support PBKDF2", e);
    }
  }

  /// Returns the stored form of a secret or a pass.
  public static String hash(String text) {
    return Sha256.hex(text);
  }

  /// Compares in constant time.
  public static boolean matches(String text, String hash) {
    return MessageDigest.isEqual(Sha256.of(text), HexFormat.of().parseHex(hash));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
