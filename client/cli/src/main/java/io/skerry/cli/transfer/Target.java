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
  static Target ofArgument(RemotePath path) {
    return new Target(path, OptionalLong.empty());
  }

  /// Returns a target inside `parent`, the directory found or created at this target.
  Target entry(FileStatus parent, String name) {
    return new Target(path.child(name), OptionalLong.of(parent.inode()));
  }

  /// Applies the rule of `cp`: returns an entry of `parent` if present, or else this target.
  Target orEntry(Optional<FileStatus> parent, String name) {
    return parent.map(directory -> entry(directory, name)).orElse(this);
  }

  /// Returns a path that can resolve only within the pinned parent.
  String pinned() throws SkerryException {
    return pinnedSibling(path.name());
  }

  /// Returns the pinned path of another name in the same directory.
  String pinnedSibling(String name) throws SkerryException {
    String fullPath = path.path();
    String sibling = fullPath.substring(0, fullPath.lastIndexOf('/') + 1) + name;
    return directory.isEmpty() ? sibling : PinnedPath.inDirectory(sibling, directory.orElseThrow());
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
  void setMtime(FileSystem files, FileStatus created, Instant mtime) throws SkerryException {
    files.setTimes(
        PinnedPath.of(path.path(), created.inode()), Optional.empty(), Optional.of(mtime));
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
