package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Keeps each inode assigned to its nearest enclosing directory quota. A small tree that moves
/// between quotas is reassigned within the same command. A directory with its own quota can move
/// regardless of size, because only its totals are transferred.
public final class QuotaTrees {
  /// Maximum number of inodes and extents that one command may reassign.
  public static final int MAX_REASSIGNED = 4_000;

  private final Overlay state;
  private int reassigned;

  QuotaTrees(Overlay state) {
    this.state = state;
  }

  /// Assigns an inode and its subtree to a quota, unless it already belongs to it.
  ///
  /// @param quota the quota directory; 0 for none
  void assign(Inode top, long quota) throws RejectedException {
    if (top.extras().quota() == quota) {
      return;
    }

    Deque<Inode> pending = new ArrayDeque<>(List.of(top));
    while (!pending.isEmpty()) {
      Inode inode = pending.pop();
      if (inode.extras().quota() == inode.id().value()) {
        moveUnder(inode, quota);
        continue;
      }
      if (!inode.isDirectory() && inode.links() > 1) {
        throw new RejectedException(
            ErrorCode.CROSS_NAMESPACE,
            "Hard links cannot span directory quotas; copy the file instead");
      }
      state.put(inode.withExtras(inode.extras().withQuota(quota)));
      spend(1 + countExtents(inode));
      if (inode.isDirectory() && inode.children() > 0) {
        pushChildren(inode, pending);
      }
    }
  }

  /// Leaves the reassignment to the running quota scan, if possible.
  ///
  /// @return whether it was deferred
  boolean tryAssignLater(Inode top, long quota) throws RejectedException {
    long scanning = QuotaScanWalk.scannedDirectory(state, top.namespace());
    boolean later = scanning != 0 && crossesScanBoundary(top, quota, scanning);
    if (later) {
      new QuotaScanWalk(state, scanning, /* maxRows= */ 0).assign(top, quota);
    }
    return later;
  }

  /// Returns whether an inode moves between the quota being scanned and its enclosing quota. That
  /// boundary is not final yet, and crossing it changes no other total.
  private boolean crossesScanBoundary(Inode inode, long to, long scanning) {
    long from = inode.extras().quota();
    return state
        .get(DirectoryQuota.key(inode.namespace(), new InodeId(scanning)))
        .filter(row ->
            (from == scanning && to == row.outer()) || (from == row.outer() && to == scanning))
        .isPresent();
  }

  int countExtents(Inode inode) {
    return inode.isDirectory() || inode.size() == 0
        ? 0
        : state.scan(Extent.of(inode.namespace(), inode.id()), MAX_REASSIGNED).size();
  }

  private void pushChildren(Inode directory, Deque<Inode> pending) throws RejectedException {
    int left = MAX_REASSIGNED - reassigned;
    List<Dentry> entries =
        state.scan(Dentry.of(directory.namespace(), directory.id()), Math.max(1, left + 1));
    if (entries.size() > left) {
      throw limitExceeded();
    }
    for (Dentry entry : entries) {
      pending.push(state.get(entry.childKey()).orElseThrow());
    }
  }

  private void spend(int rows) throws RejectedException {
    reassigned += rows;
    if (reassigned > MAX_REASSIGNED) {
      throw limitExceeded();
    }
  }

  private static RejectedException limitExceeded() {
    return new RejectedException(
        ErrorCode.CROSS_NAMESPACE,
        "Cannot move more than "
            + MAX_REASSIGNED
            + " files between directory quotas at once; move them in smaller batches or copy them");
  }

  /// Transfers a quota directory's usage to a new enclosing quota.
  void moveUnder(Inode directory, long quota) throws RejectedException {
    DirectoryQuota row =
        state.get(DirectoryQuota.key(directory.namespace(), directory.id())).orElseThrow();
    if (row.outer() != quota) {
      if (QuotaScanWalk.scannedDirectory(state, row.namespace()) == directory.id().value()) {
        throw new RejectedException(
            ErrorCode.CROSS_NAMESPACE,
            "Cannot move a directory under another quota while its quota scan is running");
      }
      row = detachFrom(row, quota);
      transfer(row, quota);
      for (long id = quota; id != 0; ) { // the directory's trash entries move with it
        DirectoryQuota outer =
            state.get(DirectoryQuota.key(row.namespace(), new InodeId(id))).orElseThrow();
        state.put(outer.withTrashCursor(0));
        id = outer.outer();
      }
    }
  }

  /// Prevents a cycle: until a scan reaches it, a quota that has left `row` still refers to it.
  ///
  /// @return the current state of `row`
  private DirectoryQuota detachFrom(DirectoryQuota row, long quota) {
    for (long id = quota; id != 0; ) {
      DirectoryQuota inner =
          state.get(DirectoryQuota.key(row.namespace(), new InodeId(id))).orElseThrow();
      if (inner.outer() == row.directory().value()) {
        transfer(inner, row.outer());
        return state.get(row.key()).orElseThrow();
      }
      id = inner.outer();
    }
    return row;
  }

  private void transfer(DirectoryQuota row, long quota) {
    add(row.namespace(), row.outer(), -row.bytes(), -row.inodes());
    add(row.namespace(), quota, row.bytes(), row.inodes());
    state.put(row.withOuter(quota));
  }

  /// Adjusts the usage of a quota and all enclosing quotas.
  void add(int namespace, long quota, long bytes, long inodes) {
    for (long id = quota; id != 0; ) {
      DirectoryQuota row = state.get(DirectoryQuota.key(namespace, new InodeId(id))).orElseThrow();
      state.put(row.plus(bytes, inodes));
      id = row.outer();
    }
  }
}
