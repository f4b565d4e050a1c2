package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;

/// Where things stay that people have removed, for as long as their namespace says (ADR 0050). What
/// lies there has no name and is otherwise as it was, like a file that somebody still has open; so
/// a tree goes in and comes back in one step, however large it is.
public final class Trash {
  private final Overlay state;
  private final long nowNanos;

  public Trash(Overlay state, long nowNanos) {
    this.state = state;
    this.nowNanos = nowNanos;
  }

  /// Takes an entry out of its directory for a person. If it was the child's last one, the child
  /// goes into the trash, or for good where there is none.
  ///
  /// @return the child's number in the trash; 0 if it is not there
  public long remove(Caller caller, Dentry entry, Inode child) {
    boolean last = child.directory() || child.links() == 1;
    if (!last || !kept(child.namespace())) {
      removeForGood(entry, child);
      return 0;
    }
    new Dentries(state, nowNanos).remove(entry, child);
    state.put(child.withLinks(0).touched(nowNanos));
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
            nowNanos));
    return number;
  }

  public void removeForGood(Dentry entry, Inode child) {
    new Dentries(state, nowNanos).remove(entry, child);
    new Inodes(state, nowNanos).unlink(child);
  }

  private boolean kept(int namespace) {
    return state.get(Namespace.key(namespace)).filter(row -> row.trashSeconds() > 0).isPresent();
  }

  /// Leaves to the purge what has been in the trash for long enough.
  public void discard(TrashedInode row) {
    state.delete(row.key());
    Inode inode = state.get(Inode.key(row.namespace(), row.inode())).orElseThrow();
    new Inodes(state, nowNanos).detach(inode);
  }

  /// A directory that gets other rights or another place, with a note of it: who may bring back
  /// what was removed from it, or from below it, until now is no longer told by its rights alone.
  public static Inode marked(Overlay state, Inode directory) {
    long last =
        state
            .get(Counter.key(Counter.Kind.TRASH, directory.namespace()))
            .map(Counter::last)
            .orElse(0L);
    return last == 0 || !directory.directory()
        ? directory
        : directory.withExtras(directory.extras().withTrashMark(last));
  }
}
