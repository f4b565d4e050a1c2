package io.skerry.proto.types;

/// The retention of a namespace's file versions.
///
/// @param count earlier versions kept per path and author, at most [#MAX_COUNT]; 0 disables them
/// @param maxAgeSeconds how long content is kept after it is replaced or deleted; 0 for no limit
public record VersionPolicy(int count, long maxAgeSeconds) {
  public static final VersionPolicy DISABLED = new VersionPolicy(0, 0);

  /// Bounds the work of a rename, which updates every version of the file.
  public static final int MAX_COUNT = 1_000;

  public boolean isEnabled() {
    return count > 0;
  }
}
