package io.skerry.cli.transfer;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.util.OptionalLong;

/// A remote entry to copy, pinned by inode. A user with write access to the tree cannot redirect
/// the copy by replacing the entry or an ancestor with a symbolic link.
///
/// @param directory inode of the parent in which the entry was listed; empty for a command-line
///   argument
record Source(FileStatus status, OptionalLong directory) {
  private static final int MAX_REPLACEMENTS = 8;

  /// Creates a source for a command-line argument from its status, taken without following links.
  static Source ofArgument(FileStatus status) {
    return new Source(status, OptionalLong.empty());
  }

  /// Returns the source for an entry of this directory.
  Source entry(FileStatus listed) {
    return new Source(listed, OptionalLong.of(status.inode()));
  }

  /// Returns a path that can resolve only to this inode.
  String pinned() throws SkerryException {
    return PinnedPath.of(status);
  }

  /// Opens this file or, if it was replaced, its successor: many programs save by renaming over a
  /// file.
  FileReader open(FileSystem files) throws SkerryException {
    if (directory.isEmpty()) {
      return files.open(status.path());
    }
    try {
      return files.open(pinned());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) {
        throw e;
      }
      return openReplacement(files, e);
    }
  }

  /// Opens the regular file that now has this name.
  ///
  /// @param stale thrown if there is none, because it contains the user-visible path
  private FileReader openReplacement(FileSystem files, SkerryException stale)
      throws SkerryException {
    String path = InodePath.of(status.path(), directory.orElseThrow()) + '/' + status.name();
    for (int attempt = 0; attempt < MAX_REPLACEMENTS; attempt++) {
      try {
        FileStatus current = files.stat(path);
        if (!current.isRegular()) {
          break;
        }
        return files.open(PinnedPath.of(status.path(), current.inode()));
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.NOT_FOUND) {
          break;
        }
        if (e.errorCode() != ErrorCode.STALE) {
          throw e;
        }
      }
    }
    throw stale;
  }
}
