package io.skerry.fuse.content;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.prefetch.PrefetchedFiles;
import io.skerry.fuse.protocol.Errno;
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
  private final PrefetchedFiles early;
  private final Node node;
  private volatile Optional<FileAccess> writing = Optional.empty();
  private volatile Optional<FileAccess> reading = Optional.empty();
  private volatile Optional<FileAccess> newest = Optional.empty();

  /// Inode path for each user that opened the file. Resolving by name could direct `fchmod` to a
  /// different file.
  private final Map<FileSystem, String> ways = new ConcurrentHashMap<>();

  /// Inode paths from opens for writing, which remain valid after a mode change.
  private final Map<FileSystem, String> waysToWrite = new HashMap<>();

  /// The most recently opened reader. The metadata service retains the file while a reader is open.
  private Optional<SharedReader> reader = Optional.empty();

  private Optional<FileStatus> last = Optional.empty();

  FileLease(NodeTable nodes, PrefetchedFiles early, Node node) {
    this.nodes = nodes;
    this.early = early;
    this.node = node;
  }

  /// Returns the access of the latest open in the requested mode, falling back to the other mode.
  /// Empty until the first open completes.
  Optional<FileAccess> access(boolean toWrite) {
    Optional<FileAccess> wanted = toWrite ? writing : reading;
    return wanted.isPresent() ? wanted : toWrite ? reading : writing;
  }

  /// Returns the inode path from this user's latest open, or empty if only other users opened the
  /// file.
  Optional<String> byNumber(FileSystem as) {
    return Optional.ofNullable(ways.get(as));
  }

  private Optional<FileAccess> openedBy(FileSystem as, String path) {
    ways.put(as, path);
    newest = Optional.of(new FileAccess(as, path));
    return newest;
  }

  /// Returns the access of the latest open by any user.
  Optional<FileAccess> newest() {
    return newest;
  }

  /// Returns the access to use for modifying data.
  FileAccess writer() {
    return access(true).orElseThrow();
  }

  /// Returns the last known status. The file must have been opened.
  FileStatus last() {
    return last.orElseThrow();
  }

  /// Returns the last known status, or empty if no open has succeeded yet.
  Optional<FileStatus> known() {
    return last;
  }

  boolean setsIds() {
    return last.isPresent() && (last.get().mode() & SET_ID) != 0;
  }

  /// Records the status unless a newer version is already known.
  void seen(FileStatus status) {
    if (last.isEmpty() || status.version() >= last.get().version()) {
      last = Optional.of(status);
    }
  }

  SharedReader open(FileSystem as, String path) throws SkerryException, FuseException {
    return use(as, early.openHeld(as, path));
  }

  private SharedReader use(FileSystem as, FileReader opened) throws FuseException {
    try {
      requireSame(opened.status());
    } catch (FuseException e) {
      opened.close();
      throw e;
    }
    close();
    reader = Optional.of(new SharedReader(opened));
    reading = openedBy(as, opened.byNumber());
    last = Optional.of(opened.status());
    return reader.get();
  }

  /// Opens an editor, which the caller must pass to {@link #registerEditor} or close.
  FileEditor edit(FileSystem as, String path) throws SkerryException, FuseException {
    FileEditor opened = as.edit(path, CreateOptions.defaults().updating().withoutCreating());
    try {
      requireSame(opened.status());
      ways.putIfAbsent(as, opened.byNumber());
      waysToWrite.put(as, opened.byNumber());
    } catch (FuseException e) {
      opened.abort(); // otherwise write access to the wrong file would last until unmount
      throw e;
    }
    return opened;
  }

  private void requireSame(FileStatus found) throws FuseException {
    if (found.inode() != node.inode()) {
      throw new FuseException(Errno.ESTALE);
    }
  }

  void uses(FileSystem as, FileEditor editor) {
    writing = openedBy(as, editor.byNumber());
    waysToWrite.put(as, editor.byNumber());
    seen(editor.status());
  }

  /// Returns the inode path of a user that has opened the file for writing.
  String wayToWrite(FileSystem as) {
    return Objects.requireNonNull(waysToWrite.get(as));
  }

  /// Opens another editor as the latest writer.
  FileEditor editAgain(CreateOptions options) throws SkerryException {
    FileAccess access = writer();
    FileEditor opened = access.files().edit(access.path(), options.withoutCreating());
    writing = openedBy(access.files(), opened.byNumber());
    return opened;
  }

  /// Reopens the file at its latest committed version.
  ///
  /// @param position offset of the first read
  SharedReader openAgain(long position, int length) throws SkerryException, FuseException {
    FileAccess access = access(false).orElseThrow();
    FileSystem as = access.files();
    try {
      return use(as, as.openHeld(access.path(), position, length));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CAPABILITY_REFUSED
          && e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      // The handle has expired; fall back to opening by name.
      return use(as, as.openHeld(nodes.path(node), position, length));
    }
  }

  void close() {
    reader.ifPresent(SharedReader::release);
    reader = Optional.empty();
  }
}
