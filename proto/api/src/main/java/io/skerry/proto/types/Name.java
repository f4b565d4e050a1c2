package io.skerry.proto.types;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/// One name in a directory: 1 to 255 bytes of UTF-8, without '/' and NUL, not "." or "..".
public record Name(String value) implements Comparable<Name> {
  public static final int MAX_BYTES = 255;

  public Name {
    Optional<ErrorCode> problem = problem(value);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get() + ": \"" + value + '"');
    }
  }

  /// Why this string cannot be a name, if it cannot.
  public static Optional<ErrorCode> problem(String value) {
    if (value.isEmpty() || value.equals(".") || value.equals("..")) {
      return Optional.of(ErrorCode.INVALID_ARGUMENT);
    }
    int bytes = bytes(value);
    if (bytes < 0) {
      return Optional.of(ErrorCode.INVALID_ARGUMENT);
    }
    return bytes > MAX_BYTES ? Optional.of(ErrorCode.NAME_TOO_LONG) : Optional.empty();
  }

  /// Of the UTF-8 form; negative if there is none, or a character that no name has. Every name of
  /// every call comes here, and most are plain ASCII.
  private static int bytes(String value) {
    boolean ascii = true;
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c == '/' || c == 0) {
        return -1;
      }
      ascii &= c < 0x80;
    }
    if (ascii) {
      return value.length();
    }
    return encodable(value) ? value.getBytes(StandardCharsets.UTF_8).length : -1;
  }

  /// Only half of a surrogate pair cannot be encoded, and an encoder is slow to make.
  private static boolean encodable(String value) {
    for (int i = 0; i < value.length(); i++) {
      if (Character.isSurrogate(value.charAt(i))) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(value);
      }
    }
    return true;
  }

  /// The length of the UTF-8 form.
  public int bytes() {
    return bytes(value);
  }

  public byte[] utf8() {
    return value.getBytes(StandardCharsets.UTF_8);
  }

  /// CRC-32C of the UTF-8 form: names whose digests differ are different.
  public int digest() {
    CRC32C digest = new CRC32C();
    digest.update(utf8());
    return (int) digest.getValue();
  }

  /// Byte order of the UTF-8 form, the order of listings.
  @Override
  public int compareTo(Name other) {
    return Arrays.compareUnsigned(utf8(), other.utf8());
  }

  @Override
  public String toString() {
    return value;
  }
}
