package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.QuotaScan;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A bounded depth-first traversal that assigns entries to their directory's quota. Unfinished
/// directories are saved as {@link QuotaScan} rows for `QuotaScanStep` (ADR 0024).
public final class QuotaScanWalk {
  /// Small because the page is reread after each subdirectory.
  private static final int PAGE = 32;

  private final Overlay state;
  private final QuotaTrees trees;
  private final long quota;
  private final Deque<QuotaScan> path = new ArrayDeque<>();

  /// For each hard-linked file, the number of links not yet visited.
  private final Map<InodeId, Integer> unvisitedLinks = new TreeMap<>();

  private int rowsLeft;

  /// @param quota the directory whose new quota is being scanned
  /// @param maxRows approximate limit on the inodes and extents read
  public QuotaScanWalk(Overlay state, long quota, int maxRows) {
    this.state = state;
    this.trees = new QuotaTrees(state);
    this.quota = quota;
    this.rowsLeft = maxRows;
  }

  /// Assigns an inode and its subtree to a quota.
  ///
  /// @return whether the traversal finished
  public boolean assign(Inode top, long targetQuota) throws RejectedException {
    return !assignInode(top, targetQuota) || resume(startScan(top));
  }

  /// Assigns a tree of any size to a quota, partly in the background. A file with several links
  /// stays where it is charged, unless the quota is new.
  static void assignEventually(Overlay state, Inode top, long quota) throws RejectedException {
    // The root has no quota, so a scan in its name restricts no moves.
    var scan =
        new Counter(Counter.Kind.QUOTA_SCAN_DIRECTORY, top.namespace(), InodeId.ROOT.value());
    if (scannedDirectory(state, top.namespace()) != 0) {
      state.put(scan);
    }
    long created = quota == top.id().value() ? quota : InodeId.ROOT.value();
    if (!new QuotaScanWalk(state, created, QuotaTrees.MAX_REASSIGNED).assign(top, quota)) {
      state.put(scan);
    }
  }

  /// Resumes a saved traversal.
  ///
  /// @return whether it finished
  public boolean resume(QuotaScan from) throws RejectedException {
    path.push(from);
    while (!path.isEmpty() && rowsLeft > 0) {
      QuotaScan scan = path.pop();
      Optional<Inode> directory = state.get(Inode.key(scan.namespace(), scan.directory()));
      if (directory.isPresent()) {
        scanPage(scan, directory.get().extras().quota());
      }
    }
    path.forEach(state::put);
    return path.isEmpty();
  }

  /// Returns whether a visited file has links that this traversal has not reached.
  public boolean hasUnvisitedLinks() {
    return unvisitedLinks.values().stream().anyMatch(left -> left > 0);
  }

  private void scanPage(QuotaScan scan, long targetQuota) throws RejectedException {
    int seen = 0;
    for (Dentry entry : state.scan(scan.remainingEntries(), PAGE)) {
      Inode child = state.get(entry.childKey()).orElseThrow();
      boolean enter = assignInode(child, targetQuota);
      if (enter || ++seen == PAGE || rowsLeft <= 0) {
        path.push(new QuotaScan(scan.namespace(), scan.directory(), Optional.of(entry.name())));
        if (enter) {
          path.push(startScan(child));
        }
        return;
      }
    }
  }

  /// @return whether the inode is a directory whose entries must now be reassigned
  private boolean assignInode(Inode inode, long targetQuota) throws RejectedException {
    rowsLeft--;
    boolean linked = !inode.isDirectory() && inode.links() > 1;
    if (linked) {
      unvisitedLinks.put(inode.id(), unvisitedLinks.getOrDefault(inode.id(), inode.links()) - 1);
    }

    if (inode.extras().quota() == targetQuota || (linked && !mayReassign(inode, targetQuota))) {
      return false;
    }
    if (inode.extras().quota() == inode.id().value()) {
      trees.moveUnder(inode, targetQuota);
      return false;
    }
    state.put(inode.withExtras(inode.extras().withQuota(targetQuota)));
    rowsLeft -= trees.countExtents(inode);
    return inode.isDirectory() && inode.children() > 0;
  }

  /// Returns whether a hard-linked file may move into the new quota. One link never moves a file
  /// out of a quota in which it may have another.
  private boolean mayReassign(Inode file, long targetQuota) {
    long from = file.extras().quota();
    long scanning = scannedDirectory(state, file.namespace());
    return targetQuota == quota
        && ((scanning != 0 && scanning != quota)
            || state
                .get(DirectoryQuota.key(file.namespace(), new InodeId(quota)))
                .filter(row -> row.outer() == from)
                .isPresent());
  }

  private static QuotaScan startScan(Inode directory) {
    return new QuotaScan(directory.namespace(), directory.id(), Optional.empty());
  }

  /// Returns the inode ID of the directory being scanned in a namespace, or 0 if there is none.
  public static long scannedDirectory(StateReader state, int namespace) {
    return state.counter(Counter.Kind.QUOTA_SCAN_DIRECTORY, namespace);
  }
}
