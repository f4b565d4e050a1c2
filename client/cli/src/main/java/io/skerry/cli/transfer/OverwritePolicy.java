package io.skerry.cli.transfer;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/// What to do about targets that are there already.
final class OverwritePolicy {
  private OverwritePolicy() {}

  static SkerryException refused(String path) {
    return new SkerryException(
        ErrorCode.ALREADY_EXISTS, path, path + ": File exists (use -f to replace it)");
  }

  /// Makes something under a name.
  interface Making {
    FileStatus at(String path) throws IOException;
  }

  /// Makes what cannot be written over: a link, a special file, a clone.
  ///
  /// @param force whether what has the name gives way, once the new one is there
  /// @return what was made, perhaps under another name
  static FileStatus replace(FileSystem files, Target target, boolean force, Making make)
      throws IOException {
    try {
      return make.at(target.pinned());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      if (!force) {
        throw refused(target.toString());
      }
      return exchange(files, target, make);
    }
  }

  private static FileStatus exchange(FileSystem files, Target target, Making make)
      throws IOException {
    String fresh = target.beside(".skerry-" + UUID.randomUUID());
    FileStatus made = make.at(fresh);
    try {
      files.rename(fresh, target.pinned(), /* replace= */ true);
    } catch (SkerryException e) {
      files.delete(fresh);
      throw e;
    }
    return made;
  }

  /// The directory, if sources go into this remote target instead of becoming it.
  ///
  /// @throws Failure when they should but cannot
  static Optional<FileStatus> into(FileSystem files, RemotePath target, int sources)
      throws IOException {
    if (target.isRoot()) {
      throw CommandException.of("/: name a namespace, for example /demo");
    }
    Optional<FileStatus> there = Target.named(target).status(files);
    Optional<FileStatus> directory = there.filter(FileStatus::isDirectory);
    if (directory.isEmpty() && sources > 1) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target.path());
    }
    if (there.isPresent() && directory.isEmpty() && target.directoryMeant()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target.path());
    }
    return directory;
  }
}
