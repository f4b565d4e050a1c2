package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Applies the successor rule of [HistoryPermissions] to the trash: a user who may not read the
/// file that took an entry's place may not restore the entry either. Owners are exempt.
///
/// An instance serves one request in one namespace. Not thread-safe.
public final class TrashSuccessors {
  private static final int MAX_EARLIER_NAMES = 16;

  /// A larger tree that was created again can be restored only by its owner.
  private static final int MAX_ENTRIES = 2_000;

  private final StateReader state;
  private final Caller caller;
  private final HistoryPermissions history;

  public TrashSuccessors(StateReader state, Caller caller) {
    this.state = state;
    this.caller = caller;
    this.history = new HistoryPermissions(state, caller);
  }

  /// Checks the entry itself, but not the contents of a directory.
  public boolean allowEntry(TrashedInode row, Inode inode) {
    return allow(inode, new VersionName(row.parent(), row.name()), row.generation());
  }

  /// Checks the entry and the parts of its tree that were created again.
  public boolean allowTree(TrashedInode row, Inode inode) {
    if (caller.superuser() || !allowEntry(row, inode)) {
      return caller.superuser();
    }
    SuccessorSearch search =
        new SuccessorSearch(state.forHistory(), row.namespace(), row.generation());
    Deque<Inode> pending = new ArrayDeque<>();
    if (isRecreated(search, inode, new VersionName(row.parent(), row.name()))) {
      pending.add(inode);
    }
    boolean owner = Permissions.isOwnerOrSuperuser(caller, inode);
    for (int budget = MAX_ENTRIES; !pending.isEmpty(); ) {
      for (Dentry entry :
          state.scan(Dentry.of(row.namespace(), pending.remove().id()), budget + 1)) {
        if (--budget < 0) {
          return owner;
        }
        Inode child = state.get(entry.childKey()).orElseThrow();
        if (!allow(child, VersionName.of(entry), row.generation())) {
          return false;
        }
        if (isRecreated(search, child, VersionName.of(entry))) {
          pending.add(child);
        }
      }
    }
    return true;
  }

  private static boolean isRecreated(SuccessorSearch search, Inode inode, VersionName name) {
    if (!inode.isDirectory()) {
      return false;
    }
    SuccessorSearch.Result found = search.find(name, FileType.DIRECTORY);
    return found.linked().stream().anyMatch(it -> !it.id().equals(inode.id()))
        || found.deleted().stream().anyMatch(it -> !it.holder().id().equals(inode.id()));
  }

  /// Includes the names in snapshots and versions, since editors rename a file before deleting it.
  private boolean allow(Inode inode, VersionName name, long generation) {
    if (Permissions.isOwnerOrSuperuser(caller, inode)
        || (inode.type() != FileType.REGULAR && !inode.isDirectory())) {
      return true;
    }
    for (HistoryRow row :
        state.forHistory().scan(HistoryRow.from(inode.key(), 0), MAX_EARLIER_NAMES)) {
      if (row.value().orElse(null) instanceof Inode then
          && then.parent() != 0
          && !then.extras().name().isEmpty()
          && !allowName(inode, VersionName.of(then), row.generation())) {
        return false;
      }
    }
    return allowName(inode, name, generation);
  }

  private boolean allowName(Inode inode, VersionName name, long generation) {
    int bits = inode.isDirectory() ? Permissions.READ | Permissions.EXECUTE : Permissions.READ;
    return history.successorsAllow(inode.namespace(), generation, inode.id(), List.of(name), bits);
  }
}
