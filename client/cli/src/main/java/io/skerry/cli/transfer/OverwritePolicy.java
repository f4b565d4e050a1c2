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

/// Handles transfer targets that already exist.
final class OverwritePolicy {
  private OverwritePolicy() {}

  static SkerryException alreadyExists(String path) {
    return new SkerryException(
        ErrorCode.ALREADY_EXISTS, path, path + ": File exists (use -f to replace it)");
  }

  /// Creates an entry at a given path.
  interface EntryCreator {
    FileStatus create(String path) throws IOException;
  }

  /// Creates an entry that cannot be overwritten in place: a link, special file or clone.
  ///
  /// @param force whether to replace an existing entry, by renaming the new one over it
  /// @return the status of the new entry, which may have its temporary path
  static FileStatus replace(FileSystem files, Target target, boolean force, EntryCreator creator)
      throws IOException {
    try {
      return creator.create(target.pinned());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      if (!force) {
        throw alreadyExists(target.toString());
      }
      return createAndRename(files, target, creator);
    }
  }

  private static FileStatus createAndRename(FileSystem files, Target target, EntryCreator creator)
      throws IOException {
    String temporary = target.pinnedSibling(".skerry-" + UUID.randomUUID());
    FileStatus created = creator.create(temporary);
    try {
      files.rename(temporary, target.pinned(), /* replace= */ true);
    } catch (SkerryException e) {
      files.delete(temporary);
      throw e;
    }
    return created;
  }

  /// Returns the target's status if it is a directory into which the sources are to be copied.
  ///
  /// @throws SkerryException if the target must be a directory but is not
  static Optional<FileStatus> targetDirectory(FileSystem files, RemotePath target, int sources)
      throws IOException {
    if (target.isRoot()) {
      throw CommandException.of("/: specify a namespace, for example /demo");
    }
    Optional<FileStatus> existing = Target.ofArgument(target).status(files);
    Optional<FileStatus> directory = existing.filter(FileStatus::isDirectory);
    if (directory.isEmpty() && sources > 1) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target.path());
    }
    if (existing.isPresent() && directory.isEmpty() && target.trailingSlash()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target.path());
    }
    return directory;
  }
}
