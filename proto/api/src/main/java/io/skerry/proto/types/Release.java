package io.skerry.proto.types;

/// The release of Skerry that this code belongs to. Thread-safe.
public final class Release {
  private static final String VERSION = "0.1.0";

  private Release() {}

  /// Returns its number, `MAJOR.MINOR.PATCH`.
  public static String version() {
    return VERSION;
  }
}
