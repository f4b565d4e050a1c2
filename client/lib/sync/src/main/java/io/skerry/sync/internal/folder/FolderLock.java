package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;

import io.skerry.disk.Descriptor;
import io.skerry.disk.Stat;
import io.skerry.sync.FolderBusyException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/// A private directory that no other sync uses: the marker of a folder, or its state.
///
/// @param status that of the lock file. It identifies the directory, whose own ID not every system
///   has.
record FolderLock(Descriptor directory, Descriptor file, Stat status) implements AutoCloseable {
  static final String FILE = "lock";

  /// Creates and locks the marker directory.
  static FolderLock ofMarker(Path root, FolderTree tree) throws IOException {
    Descriptor top = tree.root();
    // The downloads would belong to root, and the owner could tamper with the staged files.
    if (top.userId() == 0 && top.status().uid() != 0) {
      throw new IOException(
          root + ": belongs to another user; run the sync as that user instead of root");
    }
    Stat before = top.status(STATE_DIRECTORY);
    if (before.exists() && !before.isDirectory()) {
      throw new IOException(root.resolve(STATE_DIRECTORY) + ": is not a directory; remove it");
    }
    Descriptor marker = tree.modify(() -> top.openOrCreateDirectory(STATE_DIRECTORY), top);
    if (!before.exists()) {
      try {
        top.sync();
      } catch (IOException e) {
        marker.close();
        throw e;
      }
    }
    return take(marker, root);
  }

  /// Locks a directory, which is closed with the result or after a failure.
  ///
  /// @param root the folder, for messages
  static FolderLock take(Descriptor directory, Path root) throws IOException {
    Descriptor file = null;
    try {
      if (!isOwned(directory)) {
        throw new IOException(root.resolve(directory.path()) + ": belongs to another user");
      }
      directory.makePrivate();
      file = directory.openOrCreate(FILE);
      if (!file.tryLock()) {
        throw new FolderBusyException(root);
      }
      return new FolderLock(directory, file, file.status());
    } catch (IOException | RuntimeException e) {
      if (file != null) {
        file.close();
      }
      directory.close();
      throw e;
    }
  }

  /// Also accepts the owner that the file system gives to this process's files, as FAT does.
  private static boolean isOwned(Descriptor directory) throws IOException {
    int owner = directory.status().uid();
    if (owner == directory.userId()) {
      return true;
    }
    String name = "probe-" + UUID.randomUUID();
    try (Descriptor probe = directory.create(name)) {
      return probe.status().uid() == owner;
    } finally {
      directory.remove(name);
    }
  }

  /// Returns whether the path that was given to [#take] still leads to this directory.
  boolean isAt(Descriptor current, String path) throws IOException {
    Stat now = current.status(path.isEmpty() ? FILE : path + "/" + FILE);
    return now.exists() && now.isSameInode(status);
  }

  @Override
  public void close() {
    directory.close();
    file.close();
  }
}
