package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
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
  public static final int MAX_COUNTED = 4_000;

  private final Overlay state;
  private int counted;

  QuotaTrees(Overlay state) {
    this.state = state;
  }

  /// Assigns an inode and its subtree to a quota, unless it already belongs to it.
  ///
  /// @param quota the quota directory; 0 for none
  void count(Inode top, long quota) throws RejectedException {
    if (top.extras().quota() == quota) {
      return;
    }

    Deque<Inode> rest = new ArrayDeque<>(List.of(top));
    while (!rest.isEmpty()) {
      Inode inode = rest.pop();
      if (inode.extras().quota() == inode.id().value()) {
        moveUnder(inode, quota);
        continue;
      }
      if (!inode.directory() && inode.links() > 1) {
        throw new RejectedException(
            ErrorCode.CROSS_NAMESPACE,
            "Hard links cannot span directory quotas; copy the file instead");
      }
      state.put(inode.withExtras(inode.extras().withQuota(quota)));
      spend(1 + extents(inode));
      if (inode.directory() && inode.children() > 0) {
        children(inode, rest);
      }
    }
  }

  /// Leaves the reassignment to the running quota scan, if possible.
  ///
  /// @return whether it was deferred
  boolean countLater(Inode top, long quota) throws RejectedException {
    long counting = QuotaScanWalk.scannedDirectory(state, top.namespace());
    boolean later = counting != 0 && overBorder(top, quota, counting);
    if (later) {
      new QuotaScanWalk(state, counting, /* maxRows= */ 0).count(top, quota);
    }
    return later;
  }

  /// Returns whether an inode moves between the quota being scanned and its enclosing quota. That
  /// boundary is not final yet, and crossing it changes no other total.
  private boolean overBorder(Inode inode, long to, long counting) {
    long from = inode.extras().quota();
    return state
        .get(DirectoryQuota.key(inode.namespace(), new InodeId(counting)))
        .filter(
            row ->
                (from == counting && to == row.outer()) || (from == row.outer() && to == counting))
        .isPresent();
  }

  int extents(Inode inode) {
    return inode.directory() || inode.size() == 0
        ? 0
        : state.scan(Extent.of(inode.namespace(), inode.id()), MAX_COUNTED).size();
  }

  private void children(Inode directory, Deque<Inode> rest) throws RejectedException {
    int left = MAX_COUNTED - counted;
    List<Dentry> entries =
        state.scan(Dentry.of(directory.namespace(), directory.id()), Math.max(1, left + 1));
    if (entries.size() > left) {
      throw tooMuch();
    }
    for (Dentry entry : entries) {
      rest.push(state.get(Inode.key(entry.namespace(), entry.child())).orElseThrow());
    }
  }

  private void spend(int rows) throws RejectedException {
    counted += rows;
    if (counted > MAX_COUNTED) {
      throw tooMuch();
    }
  }

  private static RejectedException tooMuch() {
    return new RejectedException(
        ErrorCode.CROSS_NAMESPACE,
        "Cannot move more than "
            + MAX_COUNTED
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
      add(row.namespace(), row.outer(), -row.bytes(), -row.inodes());
      add(row.namespace(), quota, row.bytes(), row.inodes());
      state.put(row.withOuter(quota));
    }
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
