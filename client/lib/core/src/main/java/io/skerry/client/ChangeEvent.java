package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.Optional;

/// One change reported by a [ChangeFeed], limited to what the watcher is permitted to see.
///
/// @param sequence position in the namespace's order of changes; watchers of a subtree see gaps
/// @param kind the kind of change
/// @param replaced for [Kind#REMOVED], whether another entry took the name atomically, so that the
///   name never ceased to exist. That entry has an event of its own.
/// @param path the affected path at the time of the change
/// @param from the previous location, for a move within the watched tree
/// @param subject the affected file or directory
/// @param time time of the change, by the server's clock
/// @param principal the identity that made the change, such as `user/alice`
/// @param cursor resumes after this event when passed to [FileSystem#watch(String, String)].
///   Opaque; an event that is read twice may have different cursors.
public record ChangeEvent(
    long sequence,
    Kind kind,
    boolean replaced,
    String path,
    Optional<Origin> from,
    Subject subject,
    Instant time,
    String principal,
    String cursor) {
  /// The kinds of changes.
  public enum Kind {
    /// An entry was created, replacing any entry of that name. Also reported for a move from a
    /// location that the watcher cannot see.
    CREATED,
    /// A hard link to an existing file was created.
    LINKED,
    /// An entry was removed, including its subtree, or moved to a location that the watcher cannot
    /// see.
    REMOVED,
    /// An entry was renamed or moved. Any entry at the target was removed first.
    MOVED,
    /// Two entries were swapped; reported once for each.
    EXCHANGED,
    /// The data or size of a file changed.
    CONTENT,
    /// Permissions, owner, times, ACLs or extended attributes have changed.
    ATTRIBUTES
  }

  /// The location of an entry before a move.
  ///
  /// @param path the previous path
  /// @param parent inode ID of the previous parent directory
  public record Origin(String path, @JsonAs(TEXT) long parent) {}

  /// The file or directory that an event affects.
  ///
  /// @param inode its inode ID, which is stable across renames
  /// @param parent inode ID of the parent directory
  /// @param type the file type
  /// @param size size in bytes after the change; 0 if removed
  /// @param version data version after the change; 0 if removed
  /// @param hasChildren whether it is a non-empty directory. The entries of a directory that was
  ///   moved in produce no events, so the watcher must list it.
  public record Subject(
      @JsonAs(TEXT) long inode,
      @JsonAs(TEXT) long parent,
      FileType type,
      long size,
      long version,
      boolean hasChildren) {}
}
