package io.skerry.proto.types;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// SHA-256, which every Java runtime provides, without checked exceptions.
public final class Sha256 {
  private Sha256() {}

  /// Returns a new digest, for input that arrives in pieces.
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }

  /// Returns the hash, which has 32 bytes.
  public static byte[] of(byte[] bytes) {
    return newDigest().digest(bytes);
  }

  /// Returns the hash of a text in UTF-8.
  public static byte[] of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the hash as 64 lowercase hexadecimal digits.
  public static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(of(bytes));
  }

  /// Like [#hex(byte[])], for a text in UTF-8.
  public static String hex(String text) {
    return HexFormat.of().formatHex(of(text));
  }
}
