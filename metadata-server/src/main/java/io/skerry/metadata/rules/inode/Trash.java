package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.share.BoundLinks;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Overlay;

/// Preserves deleted files for the namespace's retention period (ADR 0024). A trashed inode is
/// unlinked but otherwise unchanged, so a tree of any size is trashed or restored in one step.
public final class Trash {
  private final Overlay state;
  private final long nowNanos;

  public Trash(Overlay state, long nowNanos) {
    this.state = state;
    this.nowNanos = nowNanos;
  }

  /// Removes an entry on behalf of a user. If it was the last link, the inode moves to the trash,
  /// or is deleted if the trash is disabled.
  ///
  /// @return the trash sequence number, or 0 if the inode was not trashed
  public long remove(Caller caller, Dentry entry, Inode removed) {
    boolean last = removed.isDirectory() || removed.links() == 1;
    // A mirror replaces an inode to update it, and gives its shares and links to the new one.
    Inode child =
        last
                && removed.sharing().isPublished()
                && CarriedSharing.isCopiedBy(state, caller, removed.namespace())
            ? removed.withSharing(Sharing.NONE.withOffer(removed.sharing().offer()))
            : removed;
    boolean trashed = last && isEnabled(child.namespace());
    new VersionRecorder(state, child.namespace(), nowNanos)
        .beforeRemoval(caller, entry, child, trashed);
    if (!trashed) {
      removePermanently(entry, child);
      return 0;
    }
    new Dentries(state, nowNanos).remove(entry, child);
    state.put(BoundLinks.ended(child).withLinks(0).withCtime(nowNanos));
    long number = state.next(Counter.Kind.TRASH, child.namespace());
    state.put(
        new TrashedInode(
            child.namespace(),
            number,
            child.id(),
            entry.parent(),
            entry.name(),
            child.links(),
            caller.uid(),
            nowNanos,
            state.counter(Counter.Kind.GENERATION, child.namespace())));
    return number;
  }

  public void removePermanently(Dentry entry, Inode child) {
    new Dentries(state, nowNanos).remove(entry, child);
    new Inodes(state, nowNanos).unlink(child);
  }

  private boolean isEnabled(int namespace) {
    return state.get(Namespace.key(namespace)).filter(row -> row.trashSeconds() > 0).isPresent();
  }

  /// Removes a trash entry and queues its inode for purging.
  public void discard(TrashedInode row) {
    state.delete(row.key());
    Inode inode = state.get(Inode.key(row.namespace(), row.inode())).orElseThrow();
    new Inodes(state, nowNanos).detach(inode);
  }

  /// Records the current trash sequence number in a directory whose permissions or parent are
  /// changing. The new permissions alone must not grant access to entries deleted from its subtree
  /// earlier.
  public static Inode withWatermark(Overlay state, Inode directory) {
    long last = state.counter(Counter.Kind.TRASH, directory.namespace());
    return last == 0 || !directory.isDirectory()
        ? directory
        : directory.withExtras(directory.extras().withTrashWatermark(last));
  }
}
