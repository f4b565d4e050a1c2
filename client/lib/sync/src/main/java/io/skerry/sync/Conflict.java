package io.skerry.sync;

import java.util.Optional;

/// An unresolved conflict.
///
/// @param path the contested path
/// @param copy the path of the conflict copy; empty if both sides were left as they are
/// @param copyIsLocal whether the copy holds a version from this pair's local side
public record Conflict(String path, Optional<String> copy, boolean copyIsLocal) {
  /// The version to keep.
  public enum Choice {
    /// The copy if it came from this pair's local side, otherwise the local entry at the path.
    LOCAL,
    /// The version that LOCAL does not select.
    REMOTE,
    /// Both; the copy gets an ordinary name.
    BOTH
  }
}
