package io.skerry.client.nio;

import io.skerry.client.FileStatus;

/// Identifies a file independently of its path.
///
/// @param namespace empty for "/"
record FileKey(String cluster, String namespace, long inode) {
  static FileKey of(SkerryPath path, FileStatus status) {
    String[] names = status.path().split("/", 3);
    return new FileKey(
        path.getFileSystem().cluster(), names.length > 1 ? names[1] : "", status.inode());
  }

  /// Returns a value for `st_dev`: constant within a namespace and very likely different between
  /// namespaces.
  long deviceId() {
    return Integer.toUnsignedLong(31 * cluster.hashCode() + namespace.hashCode());
  }
}
