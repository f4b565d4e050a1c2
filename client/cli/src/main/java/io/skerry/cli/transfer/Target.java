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

/// A name in a cluster that a copy gets. Who may write in its tree cannot have the copy put
/// elsewhere by putting a symbolic link in the place of a directory above it.
///
/// @param directory inode of the one that it is to lie in; empty if the caller has named it
record Target(RemotePath path, OptionalLong directory) {
  static Target named(RemotePath path) {
    return new Target(path, OptionalLong.empty());
  }

  /// A name in the directory that was found or made here.
  Target entry(FileStatus here, String name) {
    return new Target(path.child(name), OptionalLong.of(here.inode()));
  }

  /// The same if there is a directory here, else this name itself: the rule of `cp`.
  Target orEntry(Optional<FileStatus> here, String name) {
    return here.map(directory -> entry(directory, name)).orElse(this);
  }

  /// A path that leads into no other directory.
  String pinned() throws SkerryException {
    return beside(path.name());
  }

  /// The same for another name in its directory.
  String beside(String name) throws SkerryException {
    String own = path.path();
    String other = own.substring(0, own.lastIndexOf('/') + 1) + name;
    return directory.isEmpty() ? other : PinnedPath.inDirectory(other, directory.orElseThrow());
  }

  /// The status, if there is something.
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

  /// Gives what was made for this name the time of its original.
  void setMtime(FileSystem files, FileStatus made, Instant mtime) throws SkerryException {
    files.setTimes(PinnedPath.of(path.path(), made.inode()), Optional.empty(), Optional.of(mtime));
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
