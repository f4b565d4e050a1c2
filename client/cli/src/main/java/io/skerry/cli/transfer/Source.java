package io.skerry.cli.transfer;

import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.util.OptionalLong;

/// Something in a cluster that is copied. Who may write in its tree cannot have other files copied
/// by putting a symbolic link in its place, or in that of a directory above it.
///
/// @param directory inode of the one in which it was listed; empty if the caller has named it
record Source(FileStatus status, OptionalLong directory) {
  private static final int MAX_REPLACEMENTS = 8;

  /// @param status of the name itself, if that is a link
  static Source named(FileStatus status) {
    return new Source(status, OptionalLong.empty());
  }

  /// What was listed in this directory.
  Source entry(FileStatus listed) {
    return new Source(listed, OptionalLong.of(status.inode()));
  }

  /// A path that leads to nothing else.
  String pinned() throws SkerryException {
    return PinnedPath.of(status);
  }

  /// This file, or the one that has taken its name: many programs save by replacing.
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
      return successor(files, e);
    }
  }

  /// @param gone is what the caller is told: it has the path that he knows
  private FileReader successor(FileSystem files, SkerryException gone) throws SkerryException {
    String path = InodePath.of(status.path(), directory.orElseThrow()) + '/' + status.name();
    for (int attempt = 0; attempt < MAX_REPLACEMENTS; attempt++) {
      try {
        FileStatus now = files.stat(path);
        if (!now.isRegular()) {
          break;
        }
        return files.open(PinnedPath.of(status.path(), now.inode()));
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.NOT_FOUND) {
          break;
        }
        if (e.errorCode() != ErrorCode.STALE) {
          throw e;
        }
      }
    }
    throw gone;
  }
}
