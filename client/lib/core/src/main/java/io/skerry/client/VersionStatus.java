package io.skerry.client;

import java.time.Instant;

/// One content in the history of a path. For content that the owner or an administrator wrote while
/// versions were disabled, the time and author are the file's mtime and owner.
///
/// @param time server time of the last write to this content
/// @param author name of the user who wrote it
/// @param current whether this is what the path contains now
/// @param status the attributes of the file at that time. Unless the content is current, its path
///   is a read-only path to the version.
public record VersionStatus(Instant time, String author, boolean current, FileStatus status) {
  /// Returns the [FileStatus#versionId], which does not change when the content is replaced.
  public String id() {
    return status.versionId();
  }

  /// Returns the size in bytes.
  public long size() {
    return status.size();
  }
}
