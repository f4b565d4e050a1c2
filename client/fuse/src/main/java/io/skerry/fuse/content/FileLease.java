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

/// How an open file is reached whatever becomes of its names: by what an open has left, as the user
/// who opened it. Who may read it need not be allowed to write, so the last open for each is kept.
/// One part of {@link OpenedFile}, which guards it.
final class FileLease {
  private static final int SET_ID = 06000;

  private final NodeTable nodes;
  private final PrefetchedFiles early;
  private final Node node;
  private volatile Optional<FileAccess> writing = Optional.empty();
  private volatile Optional<FileAccess> reading = Optional.empty();
  private volatile Optional<FileAccess> newest = Optional.empty();

  /// Of everybody: by its name his `fchmod` could be led to another file.
  private final Map<FileSystem, String> ways = new ConcurrentHashMap<>();

  /// The same of opens for writing, which hold whatever becomes of the mode.
  private final Map<FileSystem, String> waysToWrite = new HashMap<>();

  /// The reader that was opened last: the service holds the file while there is one.
  private Optional<SharedReader> reader = Optional.empty();

  private Optional<FileStatus> last = Optional.empty();

  FileLease(NodeTable nodes, PrefetchedFiles early, Node node) {
    this.nodes = nodes;
    this.early = early;
    this.node = node;
  }

  /// As who opened it last to write, or to read; as who did the other if nobody did. Empty while
  /// the first open is under way.
  Optional<FileAccess> access(boolean toWrite) {
    Optional<FileAccess> wanted = toWrite ? writing : reading;
    return wanted.isPresent() ? wanted : toWrite ? reading : writing;
  }

  /// A path that leads there for these files, of their last open; empty if only others opened it.
  Optional<String> byNumber(FileSystem as) {
    return Optional.ofNullable(ways.get(as));
  }

  private Optional<FileAccess> openedBy(FileSystem as, String path) {
    ways.put(as, path);
    newest = Optional.of(new FileAccess(as, path));
    return newest;
  }

  /// The last way there, whoever opened it.
  Optional<FileAccess> newest() {
    return newest;
  }

  /// For whoever changes the content.
  FileAccess writer() {
    return access(true).orElseThrow();
  }

  /// The file as it was seen last.
  FileStatus last() {
    return last.orElseThrow();
  }

  /// The same; empty while the first open is under way, or when it has failed.
  Optional<FileStatus> known() {
    return last;
  }

  boolean setsIds() {
    return last.isPresent() && (last.get().mode() & SET_ID) != 0;
  }

  /// Unless the content is known to have changed since the file looked like this.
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

  /// To be used by {@link #uses}, or closed.
  FileEditor edit(FileSystem as, String path) throws SkerryException, FuseException {
    FileEditor opened = as.edit(path, CreateOptions.defaults().updating().withoutCreating());
    try {
      requireSame(opened.status());
      ways.putIfAbsent(as, opened.byNumber());
      waysToWrite.put(as, opened.byNumber());
    } catch (FuseException e) {
      opened.abort(); // or the right to write that other file would last as long as the mount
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

  /// For one who has opened it for writing.
  String wayToWrite(FileSystem as) {
    return Objects.requireNonNull(waysToWrite.get(as));
  }

  /// One more editor.
  FileEditor editAgain(CreateOptions options) throws SkerryException {
    FileAccess access = writer();
    FileEditor opened = access.files().edit(access.path(), options.withoutCreating());
    writing = openedBy(access.files(), opened.byNumber());
    return opened;
  }

  /// What was committed last.
  ///
  /// @param position of the bytes that are read first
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
      // The handle has expired and leads there no more: the name counts.
      return use(as, as.openHeld(nodes.path(node), position, length));
    }
  }

  void close() {
    reader.ifPresent(SharedReader::release);
    reader = Optional.empty();
  }
}
