package io.skerry.proto.types;

import java.util.Locale;
import java.util.Optional;

/// How the blocks of new contents are made smaller before they are sealed.
public enum Compression {
  /// Not at all.
  NONE(0),
  /// Zstandard (RFC 8878), each block alone, where that makes it smaller.
  ZSTD(1);

  private final int number;

  Compression(int number) {
    this.number = number;
  }

  /// The stable number on the wire and in stored rows.
  public int number() {
    return number;
  }

  /// Empty for one that only newer versions know.
  public static Optional<Compression> ofNumber(int number) {
    for (Compression compression : values()) {
      if (compression.number == number) {
        return Optional.of(compression);
      }
    }
    return Optional.empty();
  }

  /// The name that people use.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
