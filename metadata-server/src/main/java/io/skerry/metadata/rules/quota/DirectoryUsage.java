package io.skerry.metadata.rules.quota;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.feed.DentryChanges;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Updates and enforces directory quotas from the rows that a command changed. `NamespaceUsage`
/// does the same for namespace quotas.
public final class DirectoryUsage {
  private final Overlay overlay;
  private final StateReader before;
  private final Map<RowKey<DirectoryQuota>, Delta> deltas = new TreeMap<>();

  /// Inodes that are now charged to a different quota.
  private final Set<InodeId> moved = new TreeSet<>();

  /// Whether an inode crossed the boundary of a quota that is still being scanned. It may have been
  /// inside all along, so limits are not enforced.
  private boolean crossedScanBoundary;

  /// The usage change of one quota, excluding nested quotas.
  private static final class Delta {
    private final int namespace;
    private final long quota;
    private long bytes;
    private long inodes;

    private Delta(int namespace, long quota) {
      this.namespace = namespace;
      this.quota = quota;
    }
  }

  private DirectoryUsage(Overlay overlay, StateReader before) {
    this.overlay = overlay;
    this.before = before;
  }

  /// Charges a command's changes to the directory quotas.
  ///
  /// @param overlay the command's changes
  /// @param before the state before the command
  /// @param enforce whether to enforce the limits
  /// @throws RejectedException if usage grows beyond a limit, or too many rows would change quota
  public static void apply(Overlay overlay, StateReader before, boolean enforce)
      throws RejectedException {
    applyMirroredLimits(overlay);
    if (overlay.counter(Counter.Kind.DIRECTORY_QUOTAS, 0) <= 0) {
      return;
    }
    DirectoryUsage usage = new DirectoryUsage(overlay, before);
    usage.assignQuotas();
    usage.chargeInodes();
    usage.chargeExtents();
    usage.write(enforce);
  }

  /// Creates or changes the quota of each directory whose limits a mirror has set.
  private static void applyMirroredLimits(Overlay overlay) throws RejectedException {
    List<Inode> limited = new ArrayList<>();
    for (Optional<Row> row : overlay.changed(Table.INODE).values()) {
      if (row.orElse(null) instanceof Inode it
          && it.isDirectory()
          && (it.extras().quota() == it.id().value()
              || !it.extras().limits().equals(InodeExtras.Limits.NONE))) {
        limited.add(it);
      }
    }
    for (Inode directory : limited) {
      InodeExtras extras = directory.extras();
      var limits = new Namespace.Quota(extras.limits().bytes(), extras.limits().inodes());
      int namespace = directory.namespace();
      Optional<DirectoryQuota> quota = overlay.get(DirectoryQuota.key(namespace, directory.id()));
      if (quota.isEmpty()) {
        overlay.put(DirectoryQuota.of(namespace, directory.id(), extras.quota(), limits));
        overlay.add(Counter.Kind.DIRECTORY_QUOTAS, 0, 1);
        QuotaScanWalk.assignEventually(overlay, directory, directory.id().value());
      } else if (!quota.get().limits().equals(limits)) {
        overlay.put(quota.get().withLimits(limits));
      }
    }
  }

  /// Assigns each newly linked inode to its directory's quota.
  private void assignQuotas() throws RejectedException {
    QuotaTrees trees = new QuotaTrees(overlay);
    DentryChanges entries = DentryChanges.of(overlay.changed(Table.DENTRY), before);
    for (Dentry entry : entries.added()) {
      long quota = quotaOfParent(entry);
      Inode child = overlay.get(entry.childKey()).orElseThrow();
      // A file that already had links on both sides of a new quota boundary may be renamed within
      // either side.
      boolean stays =
          !child.isDirectory()
              && child.links() > 1
              && (quota == 0 || quota != QuotaScanWalk.scannedDirectory(overlay, entry.namespace()))
              && entries.removed().stream()
                  .anyMatch(
                      old -> old.child().equals(entry.child()) && quotaOfParent(old) == quota);
      if (stays || child.extras().quota() == quota) {
        continue;
      }
      if (Namespaces.isReplica(overlay, entry.namespace())) {
        // A mirror reaches the primary's state by other steps, none of which may be refused.
        QuotaScanWalk.assignEventually(overlay, child, quota);
      } else if (before.get(child.key()).isPresent() && trees.tryAssignLater(child, quota)) {
        crossedScanBoundary = true;
      } else {
        trees.assign(child, quota);
      }
    }
  }

  private long quotaOfParent(Dentry entry) {
    return quota(overlay.get(Inode.key(entry.namespace(), entry.parent())));
  }

  @SuppressWarnings("unchecked") // keys of the inode table are RowKey<Inode>
  private void chargeInodes() {
    overlay
        .changed(Table.INODE)
        .forEach((key, row) -> {
          Optional<Inode> previous = before.get((RowKey<Inode>) key);
          Optional<Inode> current = row.map(Inode.class::cast);
          if (quota(previous) == quota(current)) {
            return;
          }
          previous.ifPresent(inode -> add(inode, 0, -1));
          current.ifPresent(inode -> add(inode, 0, 1));
          if (previous.isPresent() && current.isPresent()) {
            moved.add(current.get().id());
            add(previous.get(), -bytes(before, previous.get()), 0);
            add(current.get(), bytes(overlay, current.get()), 0);
          }
        });
  }

  private static long quota(Optional<Inode> inode) {
    return inode.map(it -> it.extras().quota()).orElse(0L);
  }

  /// Returns the total length of a file's extents.
  private static long bytes(StateReader state, Inode inode) {
    return state.scanAll(Extent.of(inode.namespace(), inode.id())).stream()
        .mapToLong(Extent::length)
        .sum();
  }

  @SuppressWarnings("unchecked") // keys of the extent table are RowKey<Extent>
  private void chargeExtents() {
    overlay
        .changed(Table.EXTENT)
        .forEach((key, row) -> {
          row.map(Extent.class::cast).ifPresent(extent -> add(extent, 1));
          before.get((RowKey<Extent>) key).ifPresent(extent -> add(extent, -1));
        });
  }

  private void add(Extent extent, int sign) {
    if (!moved.contains(extent.inode())) {
      RowKey<Inode> file = Inode.key(extent.namespace(), extent.inode());
      Inode inode = overlay.get(file).or(() -> before.get(file)).orElseThrow();
      add(inode, (long) sign * extent.length(), 0);
    }
  }

  private void add(Inode inode, long bytes, long inodes) {
    long quota = inode.extras().quota();
    if (quota != 0) {
      int namespace = inode.namespace();
      Delta delta =
          deltas.computeIfAbsent(
              DirectoryQuota.key(namespace, new InodeId(quota)),
              key -> new Delta(namespace, quota));
      delta.bytes += bytes;
      delta.inodes += inodes;
    }
  }

  private void write(boolean enforce) throws RejectedException {
    QuotaTrees trees = new QuotaTrees(overlay);
    for (Delta delta : deltas.values()) {
      if (delta.bytes != 0 || delta.inodes != 0) {
        trees.add(delta.namespace, delta.quota, delta.bytes, delta.inodes);
      }
    }
    for (DirectoryQuota row : changed(overlay)) {
      if (row.inodes() == 0) {
        overlay.delete(row.key());
        overlay.add(Counter.Kind.DIRECTORY_QUOTAS, 0, -1);
      } else if (enforce && !crossedScanBoundary && isExceeded(row, before)) {
        throw new RejectedException(ErrorCode.QUOTA_EXCEEDED, exceededMessage(row));
      }
    }
  }

  private static List<DirectoryQuota> changed(Overlay state) {
    return state.changed(Table.DIRECTORY_QUOTA).values().stream()
        .<Row>flatMap(Optional::stream)
        .map(DirectoryQuota.class::cast)
        .toList();
  }

  /// Returns the directory quotas whose usage a command increased beyond their limit.
  public static List<DirectoryQuota> exceeded(Overlay overlay, StateReader before) {
    return changed(overlay).stream().filter(row -> isExceeded(row, before)).toList();
  }

  /// Returns whether a file counts toward a directory quota that a command exceeded.
  public static boolean isChargedToExceeded(Inode file, Overlay overlay, StateReader before) {
    for (long id = file.extras().quota(); id != 0; ) {
      RowKey<DirectoryQuota> key = DirectoryQuota.key(file.namespace(), new InodeId(id));
      if (overlay.get(key).filter(row -> isExceeded(row, before)).isPresent()) {
        return true;
      }
      id = before.get(key).orElseThrow().outer();
    }
    return false;
  }

  private static boolean isExceeded(DirectoryQuota row, StateReader before) {
    Optional<DirectoryQuota> previous = before.get(row.key());
    Namespace.Quota limits = row.limits();
    return previous.isPresent()
        && ((limits.bytes() != 0
                && row.bytes() > limits.bytes()
                && row.bytes() > previous.get().bytes())
            || (limits.inodes() != 0
                && row.inodes() > limits.inodes()
                && row.inodes() > previous.get().inodes()));
  }

  private String exceededMessage(DirectoryQuota row) {
    String name =
        overlay
            .get(Inode.key(row.namespace(), row.directory()))
            .map(inode -> "\"" + inode.extras().name() + '"')
            .orElse("(deleted)");
    boolean bytesExceeded = row.limits().bytes() != 0 && row.bytes() > row.limits().bytes();
    return "The directory "
        + name
        + " is limited to "
        + (bytesExceeded
            ? row.limits().bytes() + " bytes"
            : row.limits().inodes() + " files and directories");
  }
}
