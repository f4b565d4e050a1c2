package io.skerry.proto.types;

import java.util.Locale;
import java.util.Optional;

/// The compression applied to newly written blocks before encryption.
public enum Compression {
  /// No compression.
  NONE(0),
  /// Zstandard (RFC 8878), per block. A block that does not shrink is stored uncompressed.
  ZSTD(1);

  private final int number;

  Compression(int number) {
    this.number = number;
  }

  /// Returns the stable number used on the wire and on disk.
  public int number() {
    return number;
  }

  /// Returns the constant with this number, or empty if this version does not know it.
  public static Optional<Compression> ofNumber(int number) {
    for (Compression compression : values()) {
      if (compression.number == number) {
        return Optional.of(compression);
      }
    }
    return Optional.empty();
  }

  /// Returns the lower-case name used in namespace settings.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
