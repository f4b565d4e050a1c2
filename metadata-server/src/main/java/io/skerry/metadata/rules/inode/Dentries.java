package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;

/// Adds and removes directory entries and maintains the parent's counts. All dentry writes in live
/// directories go through this class.
public final class Dentries {
  private final Overlay state;
  private final long nowNanos;

  public Dentries(Overlay state, long nowNanos) {
    this.state = state;
    this.nowNanos = nowNanos;
  }

  /// Adds an entry. The name must not exist.
  public void add(Inode directory, Name name, Inode child) {
    state.put(new Dentry(child.namespace(), directory.id(), name, child.id(), child.type()));
    updateParent(directory.namespace(), directory.id(), child, 1);
  }

  /// Removes an entry without modifying the child inode.
  public void remove(Dentry entry, Inode child) {
    state.delete(entry.key());
    updateParent(entry.namespace(), entry.parent(), child, -1);
  }

  /// Updates the parent's entry count and its link count, which includes each subdirectory's "..".
  private void updateParent(int namespace, InodeId id, Inode child, int delta) {
    Inode directory = state.get(Inode.key(namespace, id)).orElseThrow();
    // The link count of a directory that is being purged stays 0.
    boolean affectsLinks = directory.links() > 0 && child.type() == FileType.DIRECTORY;
    int links = directory.links() + (affectsLinks ? delta : 0);
    long children = directory.children() + delta;
    if (children < 0 || links == 1) {
      throw new IllegalStateException("directory " + id + " would have " + children + " entries");
    }
    state.put(directory.withChildren(children, links, nowNanos));
  }
}
