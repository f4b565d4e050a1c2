package io.skerry.client.spi;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;

/// Builds paths that are valid only for an expected inode. This prevents time-of-check to
/// time-of-use races in directories that other users can modify (ADR 0007).
public final class PinnedPath {
  private PinnedPath() {}

  /// Returns a path on which `FileSystem` operations fail with STALE, changing nothing, unless it
  /// refers to this inode. A final symbolic link is not followed. The path cannot be extended and
  /// is valid only in this process.
  ///
  /// @param inode the expected [FileStatus#inode]
  /// @throws SkerryException INVALID_ARGUMENT unless the path is below a namespace root
  public static String of(String path, long inode) throws SkerryException {
    return RemotePath.parse(path).expecting(inode).text();
  }

  /// Pins an entry to its inode. The status must come from an ordinary path, without following a
  /// final link. A namespace root cannot be replaced and is returned unpinned.
  public static String of(FileStatus entry) throws SkerryException {
    RemotePath path = RemotePath.parse(entry.path());
    return path.names().isEmpty() ? entry.path() : path.expecting(entry.inode()).text();
  }

  /// Like [#of(String, long)], but pins the parent directory. Use it to populate a directory that
  /// was just created or checked.
  ///
  /// @param directory the parent's expected [FileStatus#inode]
  public static String inDirectory(String path, long directory) throws SkerryException {
    return RemotePath.parse(path).expectingDirectory(directory).text();
  }

  /// Confines a path to a directory tree. Operations on the result follow no symbolic link below
  /// `root`, in any component, and fail with STALE if `root` has been moved or replaced. Reads
  /// bypass the metadata cache and go to the leader.
  ///
  /// @param path `root` or a path below it, which may be pinned or conditional
  /// @throws SkerryException INVALID_ARGUMENT if the path is not within `root`
  public static String beneath(String path, String root, long rootInode) throws SkerryException {
    return RemotePath.parse(path).beneath(RemotePath.parse(root), rootInode).text();
  }
}
