package io.skerry.client;

import io.skerry.proto.types.FileType;
import java.util.Iterator;
import java.util.Optional;

/// The differences between two states of a namespace, fetched page by page and in no particular
/// order. Not thread-safe. If a page cannot be fetched, iteration throws an `UncheckedIOException`
/// that wraps a `SkerryException`.
///
/// Every entry of a created or deleted tree is listed. A renamed directory is one change, and takes
/// its entries along unless they have changes of their own. Each hard link counts separately.
public interface SnapshotDiff extends Iterator<SnapshotDiff.Change> {
  /// What happened to an entry. One that was renamed and modified has two changes.
  enum Kind {
    CREATED,
    /// The data, mode, owner, group, access or modification time, ACLs or extended attributes
    /// differ, or a new file has replaced the old one.
    MODIFIED,
    DELETED,
    RENAMED
  }

  /// One difference. Paths are absolute and never lead through `.snapshots`.
  ///
  /// @param path the path in the first state if the entry was deleted, otherwise in the second
  /// @param from for a rename, the path in the first state
  /// @param dataChanged whether a modified entry was written or replaced
  record Change(
      Kind kind, FileType type, String path, Optional<String> from, boolean dataChanged) {}

  /// Returns whether changes have been left out so far because the caller may not list their
  /// directory or one of its ancestors, or because the directory's path exceeds 16,384 characters.
  /// A rename with one such path appears as created or deleted.
  boolean isIncomplete();
}
