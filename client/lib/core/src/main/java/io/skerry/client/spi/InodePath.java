package io.skerry.client.spi;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;

/// Builds paths that start at an inode ID and therefore survive renames.
public final class InodePath {
  private InodePath() {}

  /// Returns a path to an inode. Names may be appended after a slash.
  ///
  /// @param path any path in the inode's namespace
  /// @param inode ID of a directory, or of a file that the caller owns
  /// @throws SkerryException INVALID_ARGUMENT if the path is malformed
  public static String of(String path, long inode) throws SkerryException {
    return RemotePath.parse(path).from(new StartInode(inode)).text();
  }
}
