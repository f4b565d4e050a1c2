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

/// Which directory with a quota counts an inode: the nearest one above it. What moves from one tree
/// to another is counted anew, in the same command, as long as it is little. A directory with a
/// quota of its own takes what it has along, however much that is.
public final class QuotaTrees {
  /// Files and directories, and extents of files, that one command may count anew.
  public static final int MAX_COUNTED = 4_000;

  private final Overlay state;
  private int counted;

  QuotaTrees(Overlay state) {
    this.state = state;
  }

  /// Has an inode, with all below it, counted by another directory; nothing happens if that does so
  /// already.
  ///
  /// @param quota the directory; 0 for none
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
            "A file cannot have names in two trees with quotas of their own: copy it");
      }
      state.put(inode.withExtras(inode.extras().withQuota(quota)));
      spend(1 + extents(inode));
      if (inode.directory() && inode.children() > 0) {
        children(inode, rest);
      }
    }
  }

  /// The same in the background, if that is as good.
  ///
  /// @return whether it is
  boolean countLater(Inode top, long quota) throws RejectedException {
    long counting = QuotaScanWalk.scannedDirectory(state, top.namespace());
    boolean later = counting != 0 && overBorder(top, quota, counting);
    if (later) {
      new QuotaScanWalk(state, counting, /* rowsMax= */ 0).count(top, quota);
    }
    return later;
  }

  /// Whether an inode goes to the quota that is being counted from the one around it, or back. That
  /// border may still lie anywhere, and crossing it changes no other sum.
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
        "More than "
            + MAX_COUNTED
            + " files would have to be counted for another quota at once: move them in parts, or"
            + " copy them");
  }

  /// A directory with a quota takes its sums along.
  void moveUnder(Inode directory, long quota) throws RejectedException {
    DirectoryQuota row =
        state.get(DirectoryQuota.key(directory.namespace(), directory.id())).orElseThrow();
    if (row.outer() != quota) {
      if (QuotaScanWalk.scannedDirectory(state, row.namespace()) == directory.id().value()) {
        throw new RejectedException(
            ErrorCode.CROSS_NAMESPACE,
            "A directory cannot come under another quota while its own is being counted");
      }
      add(row.namespace(), row.outer(), -row.bytes(), -row.inodes());
      add(row.namespace(), quota, row.bytes(), row.inodes());
      state.put(row.withOuter(quota));
    }
  }

  /// Something came to a directory with a quota, or went, and so to those above it.
  void add(int namespace, long quota, long bytes, long inodes) {
    for (long id = quota; id != 0; ) {
      DirectoryQuota row = state.get(DirectoryQuota.key(namespace, new InodeId(id))).orElseThrow();
      state.put(row.plus(bytes, inodes));
      id = row.outer();
    }
  }
}
