package io.skerry.proto.types;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A directory entry name: 1 to 255 bytes of UTF-8, without '/' or NUL, and not "." or "..". The
/// constructor throws `IllegalArgumentException` for any other string. Immutable.
public record Name(String value) implements Comparable<Name> {
  public static final int MAX_BYTES = 255;

  public Name {
    Optional<ErrorCode> problem = validate(value);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get() + ": \"" + value + '"');
    }
  }

  /// Returns the error for an invalid name, or empty if the name is valid.
  public static Optional<ErrorCode> validate(String value) {
    if (value.isEmpty() || value.equals(".") || value.equals("..")) {
      return Optional.of(ErrorCode.INVALID_ARGUMENT);
    }
    int bytes = bytes(value);
    if (bytes < 0) {
      return Optional.of(ErrorCode.INVALID_ARGUMENT);
    }
    return bytes > MAX_BYTES ? Optional.of(ErrorCode.NAME_TOO_LONG) : Optional.empty();
  }

  /// Returns the UTF-8 length, or -1 for a forbidden or unencodable character. Called for every
  /// name in every request, so ASCII has a fast path.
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
    return isEncodable(value) ? value.getBytes(StandardCharsets.UTF_8).length : -1;
  }

  /// Only unpaired surrogates are unencodable, so the costly encoder is created only if there is a
  /// surrogate.
  private static boolean isEncodable(String value) {
    for (int i = 0; i < value.length(); i++) {
      if (Character.isSurrogate(value.charAt(i))) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(value);
      }
    }
    return true;
  }

  /// Returns the length in UTF-8 bytes.
  public int bytes() {
    return bytes(value);
  }

  public byte[] utf8() {
    return value.getBytes(StandardCharsets.UTF_8);
  }

  /// Returns the CRC-32C of the UTF-8 bytes. Different names can collide.
  public int digest() {
    CRC32C digest = new CRC32C();
    digest.update(utf8());
    return (int) digest.getValue();
  }

  /// Compares the unsigned UTF-8 bytes. This is the order of directory listings.
  @Override
  public int compareTo(Name other) {
    return Arrays.compareUnsigned(utf8(), other.utf8());
  }

  @Override
  public String toString() {
    return value;
  }
}
