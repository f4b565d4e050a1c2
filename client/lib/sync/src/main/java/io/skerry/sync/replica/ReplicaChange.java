package io.skerry.sync.replica;

import java.util.Optional;

/// A change that synchronization or the resolution of a conflict made to a replica.
///
/// @param kind what happened
/// @param path the file, directory or link. It may have changed again since.
/// @param from the previous path if the kind is MOVED
public record ReplicaChange(Kind kind, String path, Optional<String> from) {
  /// The kinds of changes. A change of only permissions or times is not reported.
  public enum Kind {
    CREATED,
    MODIFIED,
    /// One event stands for a directory and everything in it.
    MOVED,
    DELETED
  }
}
