package io.skerry.metadata.query.object;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Selects the keys of one page of a listing. The strings hold one character for each byte of
/// UTF-8, so that they sort in S3's order and a bound can lie between two valid keys.
///
/// @param delimiter empty if keys are not grouped
/// @param start the inclusive lower bound
/// @param limit the maximum number of entries and common prefixes together
public record KeyRange(String prefix, String delimiter, String start, int limit) {
  /// One more than S3's page size, so that the client can tell whether a page is the last.
  public static final int MAX_LIMIT = 1_001;

  /// A page ends early once this many rows have been examined.
  static final int BUDGET = 20_000;

  /// A byte that never occurs in UTF-8.
  private static final char AFTER_ALL = 0xff;

  /// One page.
  ///
  /// @param next the start of the next page if the work limit ended this one early; otherwise empty
  public record Page<T>(List<T> entries, List<String> prefixes, String next) {
    public byte[] nextBytes() {
      return bytes(next);
    }
  }

  public static KeyRange of(String prefix, String delimiter, byte[] start, int limit) {
    String from = new String(start, StandardCharsets.ISO_8859_1);
    String first = encode(prefix);
    return new KeyRange(
        first,
        encode(delimiter),
        from.compareTo(first) > 0 ? from : first,
        Math.clamp(limit, 1, MAX_LIMIT));
  }

  static String encode(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  static String decode(String key) {
    return new String(bytes(key), StandardCharsets.UTF_8);
  }

  static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.ISO_8859_1);
  }

  /// Returns the common prefix under which a key with the range's prefix is listed, if any.
  Optional<String> commonPrefix(String key) {
    int index = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
    return index < 0 ? Optional.empty() : Optional.of(key.substring(0, index + delimiter.length()));
  }

  /// Returns a bound that excludes all keys with a prefix.
  static String skip(String common) {
    return common + AFTER_ALL;
  }

  /// Returns whether a key, and thus every later one, follows all keys with the prefix.
  boolean isPast(String key) {
    return key.compareTo(prefix) > 0 && !key.startsWith(prefix);
  }
}
