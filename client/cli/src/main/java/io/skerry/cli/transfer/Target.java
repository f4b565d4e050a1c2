package io.skerry.cli.transfer;

import io.skerry.cli.config.RemotePath;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// The remote destination of a copy, pinned to its parent's inode. A user with write access to the
/// tree cannot redirect the copy by replacing an ancestor with a symbolic link.
///
/// @param directory inode of the parent; empty for a command-line argument
record Target(RemotePath path, OptionalLong directory) {
  static Target named(RemotePath path) {
    return new Target(path, OptionalLong.empty());
  }

  /// Returns a target inside `parent`, the directory found or created at this target.
  Target entry(FileStatus here, String name) {
    return new Target(path.child(name), OptionalLong.of(here.inode()));
  }

  /// Applies the rule of `cp`: returns an entry of `parent` if present, or else this target.
  Target orEntry(Optional<FileStatus> here, String name) {
    return here.map(directory -> entry(directory, name)).orElse(this);
  }

  /// Returns a path that can resolve only within the pinned parent.
  String pinned() throws SkerryException {
    return beside(path.name());
  }

  /// Returns the pinned path of another name in the same directory.
  String beside(String name) throws SkerryException {
    String own = path.path();
    String other = own.substring(0, own.lastIndexOf('/') + 1) + name;
    return directory.isEmpty() ? other : PinnedPath.inDirectory(other, directory.orElseThrow());
  }

  /// Returns the status, or empty if the target does not exist.
  Optional<FileStatus> status(FileSystem files) throws SkerryException {
    try {
      return Optional.of(files.stat(pinned()));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND && !path.isNamespaceRoot()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// Sets the modification time of the inode that was created for this target.
  void setMtime(FileSystem files, FileStatus made, Instant mtime) throws SkerryException {
    files.setTimes(PinnedPath.of(path.path(), made.inode()), Optional.empty(), Optional.of(mtime));
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
