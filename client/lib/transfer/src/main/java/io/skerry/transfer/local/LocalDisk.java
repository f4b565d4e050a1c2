package io.skerry.transfer.local;

import io.skerry.transfer.disk.DiskBackend;
import io.skerry.transfer.disk.FileStat;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// The operations of a [LocalStore] that depend on the [DiskBackend]. Unless stated, they do not
/// follow a final symbolic link. Thread-safe.
interface LocalDisk {
  DiskBackend backend();

  /// Parses a path, whose last name may come from another system.
  ///
  /// @throws IOException if this system would take that name for something else
  Path path(String text) throws IOException;

  Optional<FileStat> find(Path path, boolean follow) throws IOException;

  /// Opens whatever directory a path leads to, following links.
  DirectoryHandle openDirectory(Path path) throws IOException;

  /// Returns empty if the text is not valid UTF-8.
  Optional<String> readLink(Path path) throws IOException;

  /// Returns a mutable map of the user xattrs and the encoded ACLs.
  Map<String, byte[]> readXattrs(Path path, FileStat status, Losses omitted) throws IOException;

  /// Creates a directory with mode 700.
  void makeDirectory(Path path) throws IOException;

  void makeSymbolicLink(Path path, String text) throws IOException;

  void makeHardLink(Path path, Path existing) throws IOException;

  void makeSpecial(Path path, Creation.Special special) throws IOException;

  void rename(Path from, Path to, boolean replace) throws IOException;

  void setXattr(Path path, String name, byte[] value) throws IOException;

  /// Removes an extended attribute if it exists.
  void removeXattr(Path path, String name) throws IOException;

  /// Sets the owners; -1 leaves one unchanged.
  void setOwners(Path path, int uid, int gid) throws IOException;

  void setMode(Path path, int mode) throws IOException;

  void setTimes(Path path, Optional<Instant> mtime, Optional<Instant> atime) throws IOException;

  /// Returns the effective user ID of this process.
  int userId() throws IOException;

  Accounts users();

  Accounts groups();
}
