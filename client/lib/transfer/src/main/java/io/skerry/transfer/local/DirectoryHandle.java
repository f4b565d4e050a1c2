package io.skerry.transfer.local;

import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/// A directory that is known to be the one that a transfer has seen earlier. On Linux, its paths
/// lead through an open descriptor, so that replacing the directory or an ancestor with a symbolic
/// link cannot redirect them.
///
/// @param path leads to the directory until the handle is closed, which must happen only once
record DirectoryHandle(Path path, Runnable release) implements AutoCloseable {
  /// An operation on an entry of the directory.
  interface Call<T> {
    T run(Path entry) throws IOException;
  }

  /// Returns the ID that the parent of a location must have.
  static Optional<FileId> parentOf(Location location) {
    return location.parentInode() == 0
        ? Optional.empty()
        : Optional.of(new FileId(location.parentVolume(), location.parentInode()));
  }

  /// Opens the directory of an entry.
  ///
  /// @param expected empty if the user has typed the path, whose links are then followed
  static DirectoryHandle ofParent(LocalDisk disk, Path entry, Optional<FileId> expected)
      throws IOException {
    Path directory = Objects.requireNonNullElse(entry.getParent(), entry);
    return expected.isPresent()
        ? open(disk, directory, expected.get())
        : new DirectoryHandle(directory, () -> {});
  }

  static DirectoryHandle open(LocalDisk disk, Path directory, FileId expected) throws IOException {
    DirectoryHandle handle = disk.openDirectory(directory);
    try {
      boolean same =
          LocalEntry.find(disk, handle.path, /* follow= */ true)
              .map(LocalEntry::id)
              .filter(id -> id.inode() == expected.inode())
              .filter(id -> expected.volume().isEmpty() || id.equals(expected))
              .isPresent();
      // FAT and some network file systems renumber inodes. A path without links cannot lead astray.
      if (!same && !handle.path.toRealPath().equals(directory)) {
        throw new FileSystemException(
            LocalStore.textOf(directory), null, "a directory was replaced during the copy");
      }
      return handle;
    } catch (IOException e) {
      handle.close();
      throw e;
    }
  }

  /// Runs an operation on an entry, and reports its failure under the entry's ordinary path.
  static <T> T at(LocalDisk disk, Path entry, Optional<FileId> parent, Call<T> call)
      throws IOException {
    if (parent.isEmpty()) {
      return call.run(entry);
    }
    try (DirectoryHandle directory = ofParent(disk, entry, parent)) {
      return call.run(directory.resolve(entry));
    } catch (FileSystemException e) {
      throw LocalStore.withPath(LocalStore.textOf(entry), e);
    }
  }

  /// Returns the path through this handle of an entry in the directory.
  Path resolve(Path entry) {
    return path.resolve(Objects.requireNonNullElse(entry.getFileName(), entry));
  }

  @Override
  public void close() {
    release.run();
  }
}
