package io.skerry.metadata.query.diff;

import io.skerry.proto.types.FileType;

/// One difference between two states of a namespace. Paths start with a slash at the namespace
/// root, whose own path is empty.
///
/// @param path the path in the first state if the entry was deleted, otherwise in the second
/// @param oldPath for a rename, the path in the first state; otherwise empty
public record Difference(Kind kind, FileType type, String path, String oldPath) {
  /// What happened to the entry.
  public enum Kind {
    CREATED,
    DELETED,
    RENAMED,
    /// The data was written or the file was replaced. Attributes may differ as well.
    CONTENT,
    ATTRIBUTES
  }
}
