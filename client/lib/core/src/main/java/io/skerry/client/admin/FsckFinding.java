package io.skerry.client.admin;

/// A problem found by [ClusterAdmin#fsck] or [ClusterAdmin#fsckData].
///
/// @param subject the affected object, as a path if it has one
/// @param description a one-line explanation
public record FsckFinding(String subject, String description) {
  /// Returns whether the subject starts with a path, which a row without an entry does not have.
  public boolean hasPath() {
    return subject.startsWith("/");
  }

  /// Returns whether the subject is this absolute path, without symbolic links, or lies below it.
  public boolean isInside(String path) {
    return path.equals("/") || (subject + '/').startsWith(path + '/');
  }
}
