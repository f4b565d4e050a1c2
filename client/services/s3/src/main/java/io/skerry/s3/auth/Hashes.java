package io.skerry.s3.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The hash functions of signatures and ETags.
public final class Hashes {
  private Hashes() {}

  /// Returns a digest that every Java runtime has.
  public static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  static String sha256(String text) {
    return hex(digest("SHA-256").digest(text.getBytes(UTF_8)));
  }

  /// Compares a hexadecimal Version 4 signature with the expected one in constant time.
  static boolean isSignature(String signature, byte[] signingKey, String stringToSign) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(signingKey, "HmacSHA256"));
      String expected = hex(mac.doFinal(stringToSign.getBytes(UTF_8)));
      return MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
