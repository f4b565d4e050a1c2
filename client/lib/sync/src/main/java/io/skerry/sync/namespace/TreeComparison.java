package io.skerry.sync.namespace;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.pacing.BandwidthLimiter;
import io.skerry.proto.parallel.ForkGroup;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncListener;
import io.skerry.sync.Verification;
import io.skerry.sync.internal.cluster.ClusterErrors;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.transfer.restore.ListingMerge;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Verifies a mirror by listing and reading both sides completely. No change feed, snapshot diff or
/// replication state decides what is read. Memory grows only with the differences and with the
/// hard-linked files of which some names have not been visited.
public final class TreeComparison {
  private static final int MAX_DIFFERENCES = 100_000;

  private final TreeView first;
  private final TreeView second;
  private final boolean exact;
  private final BandwidthLimiter limiter;
  private final SyncListener listener;
  private final ForkGroup tasks = TreeWalks.newGroup();
  private volatile boolean comparesSharing;

  // Guarded by this while tasks run.
  private final NavigableMap<String, Problem> differences = new TreeMap<>();
  private final Map<Long, Counterpart> firstLinks = new HashMap<>();
  private final Map<Long, Counterpart> secondLinks = new HashMap<>();
  private long omitted;
  private long files;
  private long bytes;

  /// The other side's inode for a hard-linked file, and the number of names still to be visited.
  private record Counterpart(long inode, int remaining) {}

  TreeComparison(
      MirrorSide a,
      MirrorSide b,
      Optional<String> snapshot,
      long bytesPerSecond,
      SyncListener listener) {
    first = TreeView.of(a, snapshot);
    second = TreeView.of(b, snapshot);
    exact = snapshot.isPresent();
    limiter = new BandwidthLimiter(bytesPerSecond);
    this.listener = listener;
  }

  /// Compares names, types, content, owners, modes, ACLs, sharing, extended attributes and the
  /// modification times of files. Changes nothing. Thread-safe.
  ///
  /// @param a called the source in messages; `b` is the target
  /// @param snapshot a snapshot of both sides, in which all times, holes, hard links and special
  ///   files must match too; empty for the live trees, without the entries that change meanwhile
  /// @param bytesPerSecond limit on the content read from each side; 0 for none
  /// @return up to 100,000 differing or unreadable paths, sorted; a missing tree counts once
  /// @throws IOException `OfflineException` if a cluster is unreachable; `InterruptedIOException`
  ///   if the thread is interrupted, which is how to cancel
  public static Verification compare(
      MirrorSide a,
      MirrorSide b,
      Optional<String> snapshot,
      long bytesPerSecond,
      SyncListener listener)
      throws IOException {
    return new TreeComparison(a, b, snapshot, bytesPerSecond, listener).run(() -> {});
  }

  /// @param catchUp runs if live trees differ; the paths that it changes are not reported
  Verification run(ForkGroup.Task catchUp) throws IOException {
    ForkGroup.Task walk =
        () -> {
          FileStatus one = first.stat("");
          FileStatus two = second.stat("");
          comparesSharing = one.sharing().isPresent() && two.sharing().isPresent();
          visit("", new ListingMerge.Pair(Optional.of(one), Optional.of(two)));
        };
    if (exact) {
      TreeWalks.run(tasks, walk);
    } else {
      try (ChangeFeed one = first.files().watch(first.root());
          ChangeFeed two = second.files().watch(second.root())) {
        TreeWalks.run(tasks, walk);
        if (!differences.isEmpty()) {
          catchUp.run();
          dropChanged(first, one);
          dropChanged(second, two);
        }
      } catch (SkerryException e) {
        throw ClusterErrors.ofRoot(e);
      }
    }
    if (omitted > 0) {
      if (differences.isEmpty()) {
        throw new IOException("too many entries changed during the comparison; verify again");
      }
      listener.notice(omitted + " further differences are not listed");
    }
    return new Verification(files, bytes, List.copyOf(differences.values()));
  }

  /// An event can only explain a difference, so a missed event never hides one.
  private void dropChanged(TreeView tree, ChangeFeed feed) throws IOException {
    try (ChangeFeed now = tree.files().watch(tree.root())) {
      while (feed.sequence() < now.sequence()) {
        for (ChangeEvent event : feed.next(Duration.ZERO)) {
          drop(tree.relative(event.path()), event.kind() != ChangeEvent.Kind.ATTRIBUTES);
          event.from().ifPresent(origin -> drop(tree.relative(origin.path()), true));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CURSOR_EXPIRED) {
        throw e;
      }
      listener.notice("some differences may be changes that were made during the comparison");
    }
  }

  private void drop(String path, boolean subtree) {
    differences.remove(path);
    if (subtree) {
      differences.subMap(path + '/', path + (char) ('/' + 1)).clear();
    }
  }

  private void visit(String path, ListingMerge.Pair pair) throws IOException {
    FileStatus a = pair.source().filter(this::isCarried).orElse(null);
    FileStatus b = pair.live().filter(this::isCarried).orElse(null);
    if (a == null || b == null) {
      if (a != null) {
        report(path, "missing at the target", a);
      } else if (b != null) {
        report(path, "exists only at the target", b);
      }
      return;
    }
    try {
      List<String> aspects = a.type() == b.type() ? differingAspects(a, b) : List.of("type");
      if (!aspects.isEmpty()) {
        report(path, "differs in " + String.join(", ", aspects), a);
      }
      if (a.isDirectory() && b.isDirectory()) {
        visitEntries(path, a, b);
      }
    } catch (SkerryException e) {
      report(path, "cannot be read: " + TreeView.describe(e, first, second), a);
    }
  }

  private void visitEntries(String path, FileStatus a, FileStatus b) throws IOException {
    try {
      ListingMerge entries = new ListingMerge(first.list(a), second.list(b));
      for (var next = entries.next(); next.isPresent(); next = entries.next()) {
        ListingMerge.Pair pair = next.get();
        tasks.fork(() -> visit(TreePath.child(path, pair.name()), pair));
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private boolean isCarried(FileStatus status) {
    return exact || status.isRegular() || status.isDirectory() || status.isSymbolicLink();
  }

  private List<String> differingAspects(FileStatus a, FileStatus b) throws IOException {
    Map<String, Boolean> same = new LinkedHashMap<>();
    if (a.isRegular()) {
      try (FileReader one = first.open(a);
          FileReader two = second.open(b)) {
        ContentComparison content = new ContentComparison(one, two);
        same.put("content", content.sameBytes(limiter));
        same.put("holes", !exact || a.size() != b.size() || content.sameHoles());
      }
      count(a.size());
    }
    PosixMetadata one = first.attributes(a).metadata();
    PosixMetadata two = second.attributes(b).metadata();
    same.put("link target", a.linkTarget().equals(b.linkTarget()));
    same.put("device number", a.device() == b.device());
    same.put("owner", one.owner().equals(two.owner()));
    same.put("group", one.group().equals(two.group()));
    same.put("mode", a.mode() == b.mode());
    same.put("ACL", one.acl().equals(two.acl()) && one.defaultAcl().equals(two.defaultAcl()));
    same.put("sharing", !comparesSharing || one.sharing().equals(two.sharing()));
    same.put("extended attributes", one.xattrs().equals(two.xattrs()));
    same.put("modification time", !(exact || a.isRegular()) || a.mtime().equals(b.mtime()));
    same.put("access time", !exact || a.atime().equals(b.atime()));
    same.put("hard links", !exact || a.isDirectory() || sameLinks(a, b));
    same.values().removeIf(equal -> equal);
    return List.copyOf(same.keySet());
  }

  /// Link counts are not compared, because they include names in deleted trees.
  private synchronized boolean sameLinks(FileStatus a, FileStatus b) {
    boolean forward = hasOneCounterpart(firstLinks, a, b);
    return hasOneCounterpart(secondLinks, b, a) && forward;
  }

  private static boolean hasOneCounterpart(
      Map<Long, Counterpart> links, FileStatus file, FileStatus other) {
    Counterpart known =
        Objects.requireNonNullElse(
            links.remove(file.inode()), new Counterpart(other.inode(), file.links()));
    if (known.remaining() > 1) {
      links.put(file.inode(), new Counterpart(known.inode(), known.remaining() - 1));
    }
    return known.inode() == other.inode();
  }

  private synchronized void count(long size) {
    files++;
    bytes += size;
    listener.progress(files, files, bytes, bytes);
  }

  private synchronized void report(String path, String message, FileStatus status) {
    if (differences.size() < MAX_DIFFERENCES) {
      differences.put(
          path,
          new Problem(path, Problem.Kind.ERROR, message, status.isRegular() ? status.size() : 0));
    } else {
      omitted++;
    }
  }
}
