package io.skerry.client.spi;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;

/// For who looks at a file and then changes, moves or removes it, in a directory where others may
/// put something else under its name meanwhile (ADR 0125).
public final class PinnedPath {
  private PinnedPath() {}

  /// A path for `FileSystem` with which a call fails with STALE, and changes nothing, unless its
  /// last name stands for this inode. A link there is not followed. No name may be added, and it is
  /// of no use to another process.
  ///
  /// @param inode as in {@link FileStatus#inode}
  /// @throws SkerryException INVALID_ARGUMENT for a path without a name below its namespace
  public static String of(String path, long inode) throws SkerryException {
    return RemotePath.parse(path).expecting(inode).text();
  }

  /// The same of an entry as it was found by names, not by a number, and without following a link
  /// there. The root of a namespace is what it is, and needs no pin.
  public static String of(FileStatus entry) throws SkerryException {
    RemotePath path = RemotePath.parse(entry.path());
    return path.names().isEmpty() ? entry.path() : path.expecting(entry.inode()).text();
  }

  /// A path with which a call fails with STALE unless the names before the last lead to this
  /// directory: for who fills one that he has made or looked at. All else is as above.
  ///
  /// @param directory as in {@link FileStatus#inode}
  public static String inDirectory(String path, long directory) throws SkerryException {
    return RemotePath.parse(path).expectingDirectory(directory).text();
  }
}
