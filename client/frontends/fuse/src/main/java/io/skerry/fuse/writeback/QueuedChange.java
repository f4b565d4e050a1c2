package io.skerry.fuse.writeback;

import io.skerry.client.EntryAttributes;
import io.skerry.client.NewEntry;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.fuse.tree.Node;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A creation or attribute update that has been acknowledged but not committed. Guarded by its
/// [DelegatedTree], and not modified after it has been sent.
final class QueuedChange {
  /// Approximate memory of a change without content.
  private static final int OVERHEAD_BYTES = 1_024;

  final CachedInode inode;

  /// Pinned until the change completes, so that a failure can be reported with its path.
  final Node node;

  final boolean creates;
  final long queuedNanos = System.nanoTime();
  long sequence;
  EntryAttributes attributes;
  Instant ctime;

  /// For a creation, the time at which the entry was added to its directory.
  Instant directoryTime;

  String linkTarget = "";
  @Nullable NewFile file;

  QueuedChange(CachedInode inode, Node node, boolean creates) {
    this.inode = inode;
    this.node = node;
    this.creates = creates;
    this.attributes = inode.toEntryAttributes(creates);
    this.ctime = inode.ctime;
    this.directoryTime = inode.ctime;
  }

  boolean isOpen() {
    return file != null && !file.handles.isEmpty();
  }

  /// Updates an unsent creation with the inode's content and attributes.
  void mergeCurrentState() {
    attributes = inode.toEntryAttributes(creates);
    ctime = inode.ctime;
    if (file != null) {
      file.complete();
    }
  }

  long bytes() {
    return OVERHEAD_BYTES + linkTarget.length() + (file == null ? 0 : inode.size);
  }

  WriteDelegation.Change toRequest(String path) {
    if (!creates) {
      return new WriteDelegation.Update(path, attributes, ctime);
    }
    NewEntry entry;
    if (file != null) {
      entry = NewEntry.file(path, file.completedContent(), attributes);
    } else if (inode.isDirectory()) {
      entry = NewEntry.directory(path, attributes);
    } else {
      entry = NewEntry.symbolicLink(path, linkTarget, attributes);
    }
    return new WriteDelegation.Create(inode.id, entry, ctime, directoryTime);
  }
}
