package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;

import io.skerry.sync.FolderBusyException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.folder.DiskException.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/// The parts of an endpoint that need the locked state directory. Thread-safe.
///
/// @param lockStatus identifies the state directory, whose own ID not every system has
/// @param changed what the next flush makes durable
record FolderWriter(
    FolderTree tree,
    Descriptor state,
    Descriptor lock,
    Stat lockStatus,
    LocalTrash trash,
    PartialFiles partials,
    FlushSet changed)
    implements AutoCloseable {
  static final String LOCK = "lock";

  /// Creates and locks the state directory, and recovers from a crash.
  static FolderWriter open(Path root, FolderTree tree, String device, Consumer<String> notices)
      throws IOException {
    Descriptor top = tree.root();
    // The owner could swap the state directory, in which the database is opened by path.
    if (top.userId() == 0 && top.status().uid() != 0) {
      throw new IOException(
          root + ": belongs to another user; run the sync as that user instead of root");
    }
    Stat before = top.status(STATE_DIRECTORY);
    if (before.exists() && !before.isDirectory()) {
      throw new IOException(root.resolve(STATE_DIRECTORY) + ": is not a directory; remove it");
    }
    Descriptor state = tree.modify(() -> top.openOrCreateDirectory(STATE_DIRECTORY), top);
    Descriptor lock = null;
    try {
      if (!isOwned(state)) {
        throw new IOException(root.resolve(STATE_DIRECTORY) + ": belongs to another user");
      }
      state.makePrivate();
      lock = state.openOrCreate(LOCK);
      if (!lock.tryLock()) {
        throw new FolderBusyException(root);
      }
      FlushSet changed = top.newFlushSet();
      LocalTrash trash = new LocalTrash(tree, state, changed, device, notices);
      probe(tree, state);
      trash.recover();
      if (!before.exists()) {
        state.sync();
        top.sync();
      }
      return new FolderWriter(
          tree, state, lock, lock.status(), trash, new PartialFiles(state), changed);
    } catch (IOException | RuntimeException e) {
      if (lock != null) {
        lock.close();
      }
      state.close();
      throw e;
    }
  }

  private static void probe(FolderTree tree, Descriptor state) throws IOException {
    try {
      tree.probe(state);
    } catch (DiskException e) {
      if (!e.is(Kind.DISK_FULL)) { // Uploads and deletions can go on with the estimate.
        throw e;
      }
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

  ChangeBatch newBatch() {
    return new ChangeBatch(tree, trash, changed);
  }

  Sink create(String path, Entry expected, Attributes attributes, String tag) throws IOException {
    try (Descriptor parent = tree.openParent(path)) {
      if (expected.isAbsent()) {
        ChangeBatch.checkAbsent(parent, TreePath.name(path));
      }
    }
    PartialFiles.Partial partial = trash.withSpace(() -> partials.open(path));
    try {
      FileSink sink = new FileSink(this, path, expected, attributes, partial);
      sink.resume(tag);
      return sink;
    } catch (IOException e) {
      partial.close();
      throw e;
    }
  }

  @Override
  public void close() {
    changed.close();
    state.close();
    lock.close();
  }
}
