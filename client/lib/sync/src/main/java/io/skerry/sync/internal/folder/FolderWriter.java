package io.skerry.sync.internal.folder;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.FlushSet;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.function.Consumer;

/// The parts of an endpoint that need the folder and its state to be locked. Thread-safe.
///
/// Files are prepared in the *work* directory, from which a rename must reach the folder. That is
/// the state directory if possible, and otherwise the folder's marker directory.
///
/// @param changed what the next flush makes durable
record FolderWriter(
    FolderTree tree,
    FolderLock marker,
    FolderLock state,
    LocalTrash trash,
    PartialFiles partials,
    FlushSet changed)
    implements AutoCloseable {
  private static final String PROBE = "rename-probe";

  /// The places of a folder that are not synchronized.
  record Directories(FolderLock marker, FolderLock state, ReplacedOriginals originals) {}

  /// Recovers from a crash. The result owns the locks.
  static FolderWriter open(
      FolderTree tree, Directories directories, String device, Consumer<String> notices)
      throws IOException {
    FolderLock marker = directories.marker();
    FolderLock state = directories.state();
    ReplacedOriginals originals = directories.originals();
    Descriptor inside = marker.directory();
    Descriptor outside = state.directory();
    try {
      tree.probe(inside);
      FolderPosition.create(inside);
    } catch (DiskException e) {
      if (!e.is(Kind.DISK_FULL)) { // Uploads and deletions can go on with the estimate.
        throw e;
      }
    }
    boolean sameDisk = canRename(outside, inside);
    FlushSet changed = tree.root().newFlushSet();
    LocalTrash.restage(inside);
    // The folder has been on another disk, or comes from release 0.1.0.
    Descriptor former = sameDisk ? inside : outside;
    if (former.finds(LocalTrash.STAGING)) {
      new LocalTrash(
              tree, new LocalTrash.Places(former, outside, originals), changed, device, notices)
          .recover();
      DiskCopy.removeIfEmpty(former, LocalTrash.STAGING);
    }
    DiskCopy.removeIfEmpty(inside, LocalTrash.KEPT);
    DiskCopy.remove(former, PartialFiles.DIRECTORY);
    Descriptor work = sameDisk ? outside : inside;
    LocalTrash trash =
        new LocalTrash(
            tree, new LocalTrash.Places(work, outside, originals), changed, device, notices);
    trash.recover();
    work.sync();
    return new FolderWriter(tree, marker, state, trash, new PartialFiles(work), changed);
  }

  /// Equal devices prove nothing: mounts, subvolumes and encrypted directories also stop a rename.
  private static boolean canRename(Descriptor state, Descriptor marker) throws IOException {
    try {
      state.openOrCreate(PROBE).close();
      state.rename(PROBE, marker, PROBE);
      marker.rename(PROBE, state, PROBE);
      return true;
    } catch (DiskException e) {
      marker.remove(PROBE);
      return false;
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
    marker.close();
  }
}
