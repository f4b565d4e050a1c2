package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Updates and enforces directory quotas from the rows that a command changed. `NamespaceUsage`
/// does the same for namespace quotas.
public final class DirectoryUsage {
  private final Overlay own;
  private final StateReader before;
  private final Map<RowKey<DirectoryQuota>, Sum> sums = new TreeMap<>();

  /// Inodes that are now charged to a different quota.
  private final Set<InodeId> moved = new TreeSet<>();

  /// Whether an inode crossed the boundary of a quota that is still being scanned. It may have been
  /// inside all along, so limits are not enforced.
  private boolean overBorder;

  /// The usage change of one quota, excluding nested quotas.
  private static final class Sum {
    private final int namespace;
    private final long quota;
    private long bytes;
    private long inodes;

    private Sum(int namespace, long quota) {
      this.namespace = namespace;
      this.quota = quota;
    }
  }

  private DirectoryUsage(Overlay own, StateReader before) {
    this.own = own;
    this.before = before;
  }

  /// Charges a command's changes to the directory quotas.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  /// @param enforce whether to enforce the limits
  /// @throws RejectedException if usage grows beyond a limit, or too many rows would change quota
  public static void settle(Overlay own, StateReader before, boolean limited)
      throws RejectedException {
    if (own.get(Counter.key(Counter.Kind.DIRECTORY_QUOTAS, 0))
        .filter(n -> n.last() > 0)
        .isEmpty()) {
      return;
    }
    DirectoryUsage usage = new DirectoryUsage(own, before);
    usage.places();
    usage.inodes();
    usage.extents();
    usage.write(limited);
  }

  /// Assigns each newly linked inode to its directory's quota.
  private void places() throws RejectedException {
    QuotaTrees trees = new QuotaTrees(own);
    DentryChanges entries = DentryChanges.of(own.changed(Table.DENTRY), before);
    for (Dentry entry : entries.come()) {
      long quota = quotaAround(entry);
      Inode child = own.get(Inode.key(entry.namespace(), entry.child())).orElseThrow();
      // A file that already had links on both sides of a new quota boundary may be renamed within
      // either side.
      boolean stays =
          !child.directory()
              && child.links() > 1
              && (quota == 0 || quota != QuotaScanWalk.scannedDirectory(own, entry.namespace()))
              && entries.gone().stream()
                  .anyMatch(old -> old.child().equals(entry.child()) && quotaAround(old) == quota);
      if (stays || child.extras().quota() == quota) {
        continue;
      }
      if (before.get(child.key()).isPresent() && trees.countLater(child, quota)) {
        overBorder = true;
      } else {
        trees.count(child, quota);
      }
    }
  }

  private long quotaAround(Dentry entry) {
    return quota(own.get(Inode.key(entry.namespace(), entry.parent())));
  }

  @SuppressWarnings("unchecked") // keys of the inode table are RowKey<Inode>
  private void inodes() {
    own.changed(Table.INODE)
        .forEach(
            (key, row) -> {
              Optional<Inode> was = before.get((RowKey<Inode>) key);
              Optional<Inode> now = row.map(Inode.class::cast);
              if (quota(was) == quota(now)) {
                return;
              }
              was.ifPresent(inode -> add(inode, 0, -1));
              now.ifPresent(inode -> add(inode, 0, 1));
              if (was.isPresent() && now.isPresent()) {
                moved.add(now.get().id());
                add(was.get(), -bytes(before, was.get()), 0);
                add(now.get(), bytes(own, now.get()), 0);
              }
            });
  }

  private static long quota(Optional<Inode> inode) {
    return inode.map(it -> it.extras().quota()).orElse(0L);
  }

  /// Returns the total length of a file's extents.
  private static long bytes(StateReader state, Inode inode) {
    return state.scan(Extent.of(inode.namespace(), inode.id()), Integer.MAX_VALUE).stream()
        .mapToLong(Extent::length)
        .sum();
  }

  @SuppressWarnings("unchecked") // keys of the extent table are RowKey<Extent>
  private void extents() {
    own.changed(Table.EXTENT)
        .forEach(
            (key, row) -> {
              row.map(Extent.class::cast).ifPresent(extent -> add(extent, 1));
              before.get((RowKey<Extent>) key).ifPresent(extent -> add(extent, -1));
            });
  }

  private void add(Extent extent, int sign) {
    if (!moved.contains(extent.inode())) {
      RowKey<Inode> file = Inode.key(extent.namespace(), extent.inode());
      Inode inode = own.get(file).or(() -> before.get(file)).orElseThrow();
      add(inode, (long) sign * extent.length(), 0);
    }
  }

  private void add(Inode inode, long bytes, long inodes) {
    long quota = inode.extras().quota();
    if (quota != 0) {
      int namespace = inode.namespace();
      Sum sum =
          sums.computeIfAbsent(
              DirectoryQuota.key(namespace, new InodeId(quota)), key -> new Sum(namespace, quota));
      sum.bytes += bytes;
      sum.inodes += inodes;
    }
  }

  private void write(boolean limited) throws RejectedException {
    QuotaTrees trees = new QuotaTrees(own);
    for (Sum sum : sums.values()) {
      if (sum.bytes != 0 || sum.inodes != 0) {
        trees.add(sum.namespace, sum.quota, sum.bytes, sum.inodes);
      }
    }
    for (DirectoryQuota row : changed(own)) {
      if (row.inodes() == 0) {
        own.delete(row.key());
        own.add(Counter.Kind.DIRECTORY_QUOTAS, 0, -1);
      } else if (limited && !overBorder && exceeded(row, before)) {
        throw new RejectedException(ErrorCode.QUOTA_EXCEEDED, words(row));
      }
    }
  }

  private static List<DirectoryQuota> changed(Overlay state) {
    return state.changed(Table.DIRECTORY_QUOTA).values().stream()
        .<Row>flatMap(Optional::stream)
        .map(DirectoryQuota.class::cast)
        .toList();
  }

  /// Returns whether a command increased any directory's usage beyond its limit.
  public static boolean anyExceeded(Overlay own, StateReader before) {
    return changed(own).stream().anyMatch(row -> exceeded(row, before));
  }

  private static boolean exceeded(DirectoryQuota row, StateReader before) {
    Optional<DirectoryQuota> was = before.get(row.key());
    Namespace.Quota limits = row.limits();
    return was.isPresent()
        && ((limits.bytes() != 0 && row.bytes() > limits.bytes() && row.bytes() > was.get().bytes())
            || (limits.inodes() != 0
                && row.inodes() > limits.inodes()
                && row.inodes() > was.get().inodes()));
  }

  private String words(DirectoryQuota row) {
    String name =
        own.get(Inode.key(row.namespace(), row.directory()))
            .map(inode -> "\"" + inode.extras().name() + '"')
            .orElse("(deleted)");
    boolean ofBytes = row.limits().bytes() != 0 && row.bytes() > row.limits().bytes();
    return "The directory "
        + name
        + " is limited to "
        + (ofBytes
            ? row.limits().bytes() + " bytes"
            : row.limits().inodes() + " files and directories")
        + ", including the trash; see skerry trash empty";
  }
}
