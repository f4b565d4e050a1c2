package io.skerry.fuse.content;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.prefetch.PrefetchedFiles;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps an open file reachable after rename or unlink by recording the inode path returned by each
/// open, together with the user it is valid for. The latest read and write opens are tracked
/// separately because a reader may lack write permission. Guarded by the owning {@link OpenedFile}.
final class FileLease {
  private static final int SET_ID = 06000;

  private final NodeTable nodes;
  private final PrefetchedFiles prefetched;
  private final Node node;
  private volatile Optional<FileAccess> writeAccess = Optional.empty();
  private volatile Optional<FileAccess> readAccess = Optional.empty();
  private volatile Optional<FileAccess> latestAccess = Optional.empty();

  /// Inode path for each user that opened the file. Resolving by name could direct `fchmod` to a
  /// different file.
  private final Map<FileSystem, String> inodePaths = new ConcurrentHashMap<>();

  /// Inode paths from opens for writing, which remain valid after a mode change.
  private final Map<FileSystem, String> writableInodePaths = new HashMap<>();

  /// The most recently opened reader. The metadata service retains the file while a reader is open.
  private Optional<SharedReader> reader = Optional.empty();

  private Optional<FileStatus> lastStatus = Optional.empty();

  FileLease(NodeTable nodes, PrefetchedFiles prefetched, Node node) {
    this.nodes = nodes;
    this.prefetched = prefetched;
    this.node = node;
  }

  /// Returns the access of the latest open in the requested mode, falling back to the other mode.
  /// Empty until the first open completes.
  Optional<FileAccess> access(boolean toWrite) {
    Optional<FileAccess> preferred = toWrite ? writeAccess : readAccess;
    return preferred.isPresent() ? preferred : toWrite ? readAccess : writeAccess;
  }

  /// Returns the inode path from this user's latest open, or empty if only other users opened the
  /// file.
  Optional<String> inodePath(FileSystem userFiles) {
    return Optional.ofNullable(inodePaths.get(userFiles));
  }

  private Optional<FileAccess> recordOpen(FileSystem userFiles, String path) {
    inodePaths.put(userFiles, path);
    latestAccess = Optional.of(new FileAccess(userFiles, path));
    return latestAccess;
  }

  /// Returns the access of the latest open by any user.
  Optional<FileAccess> latestAccess() {
    return latestAccess;
  }

  /// Returns the access to use for modifying data.
  FileAccess writer() {
    return access(true).orElseThrow();
  }

  /// Returns the last known status. The file must have been opened.
  FileStatus lastStatus() {
    return lastStatus.orElseThrow();
  }

  /// Returns the last known status, or empty if no open has succeeded yet.
  Optional<FileStatus> statusIfOpened() {
    return lastStatus;
  }

  boolean hasSetIdBits() {
    return lastStatus.isPresent() && (lastStatus.get().mode() & SET_ID) != 0;
  }

  /// Records the status unless a newer version is already known.
  void updateStatus(FileStatus status) {
    if (lastStatus.isEmpty() || status.version() >= lastStatus.get().version()) {
      lastStatus = Optional.of(status);
    }
  }

  SharedReader open(FileSystem userFiles, String path) throws SkerryException, FuseException {
    return installReader(userFiles, prefetched.openWithLease(userFiles, path));
  }

  private SharedReader installReader(FileSystem userFiles, FileReader opened) throws FuseException {
    try {
      node.requireSameInode(opened.status());
    } catch (FuseException e) {
      opened.close();
      throw e;
    }
    close();
    reader = Optional.of(new SharedReader(opened));
    readAccess = recordOpen(userFiles, opened.inodePath());
    lastStatus = Optional.of(opened.status());
    return reader.get();
  }

  /// Opens an editor, which the caller must pass to {@link #registerEditor} or close.
  FileEditor edit(FileSystem userFiles, String path) throws SkerryException, FuseException {
    FileEditor opened = userFiles.edit(path, CreateOptions.defaults().updating().withoutCreating());
    try {
      node.requireSameInode(opened.status());
      inodePaths.putIfAbsent(userFiles, opened.inodePath());
      writableInodePaths.put(userFiles, opened.inodePath());
    } catch (FuseException e) {
      opened.abort(); // otherwise write access to the wrong file would last until unmount
      throw e;
    }
    return opened;
  }

  void registerEditor(FileSystem userFiles, FileEditor editor) {
    writeAccess = recordOpen(userFiles, editor.inodePath());
    writableInodePaths.put(userFiles, editor.inodePath());
    updateStatus(editor.status());
  }

  /// Returns the inode path of a user that has opened the file for writing.
  String writableInodePath(FileSystem userFiles) {
    return Objects.requireNonNull(writableInodePaths.get(userFiles));
  }

  /// Opens another editor as the latest writer.
  FileEditor reopenEditor(CreateOptions options) throws SkerryException {
    FileAccess access = writer();
    FileEditor opened = access.files().edit(access.path(), options.withoutCreating());
    writeAccess = recordOpen(access.files(), opened.inodePath());
    return opened;
  }

  /// Reopens the file at its latest committed version.
  ///
  /// @param position offset of the first read
  SharedReader reopenReader(long position, int length) throws SkerryException, FuseException {
    FileAccess access = access(false).orElseThrow();
    FileSystem userFiles = access.files();
    try {
      return installReader(userFiles, userFiles.openWithLease(access.path(), position, length));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CAPABILITY_REFUSED
          && e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      // The handle has expired; fall back to opening by name.
      return installReader(userFiles, userFiles.openWithLease(nodes.path(node), position, length));
    }
  }

  void close() {
    reader.ifPresent(SharedReader::release);
    reader = Optional.empty();
  }
}
