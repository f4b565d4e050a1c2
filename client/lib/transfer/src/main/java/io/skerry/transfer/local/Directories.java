package io.skerry.transfer.local;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/// Opens directories that are known to be those that a transfer has seen earlier. On Linux,
/// replacing one or its ancestor with a symbolic link then cannot redirect an operation.
final class Directories {
  private Directories() {}

  /// An operation on an entry of a directory.
  interface Call<T> {
    T run(Descriptor directory, String name) throws IOException;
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
  static Descriptor openParent(DiskBackend disk, Path entry, Optional<FileId> expected)
      throws IOException {
    Path directory = Objects.requireNonNullElse(entry.getParent(), entry);
    return expected.isPresent() ? open(disk, directory, expected.get()) : disk.locate(directory);
  }

  static Descriptor open(DiskBackend disk, Path directory, FileId expected) throws IOException {
    Descriptor opened = disk.locate(directory);
    try {
      boolean same =
          LocalEntry.find(disk, opened.location(), /* follow= */ true)
              .map(LocalEntry::id)
              .filter(id -> id.inode() == expected.inode())
              .filter(id -> expected.volume().isEmpty() || id.equals(expected))
              .isPresent();
      // FAT and some network file systems renumber inodes. A path without links cannot lead astray.
      if (!same && !opened.location().toRealPath().equals(directory)) {
        throw new FileSystemException(
            LocalStore.textOf(directory), null, "a directory was replaced during the copy");
      }
      return opened;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  /// Runs an operation on an entry, and reports its failure under the entry's ordinary path.
  static <T> T at(DiskBackend disk, Path entry, Optional<FileId> parent, Call<T> call)
      throws IOException {
    try (Descriptor directory = openParent(disk, entry, parent)) {
      return call.run(directory, nameOf(entry));
    } catch (FileSystemException e) {
      throw LocalStore.withPath(LocalStore.textOf(entry), e);
    }
  }

  /// Returns the name of an entry in the result of [#openParent].
  static String nameOf(Path entry) {
    return Objects.toString(entry.getFileName(), ".");
  }
}
