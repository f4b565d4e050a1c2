package io.skerry.sync.internal.cluster;

import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.LinkedInodes;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.SiteLocations;
import io.skerry.sync.OfflineException;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Relocatable;
import io.skerry.sync.internal.endpoint.Relocatable.Relocation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Follows a directory tree through the handovers of its namespace (ADR 0053), and leaves rollbacks
/// to [ClusterRollbacks]. Thread-safe.
final class ClusterHandovers implements Relocatable {
  private static final String ANNOTATION = "user.skerry.recovered";

  private final Skerry client;
  private final FileSystem files;
  private final String root;
  private final String namespace;
  private final Binding binding;
  private final ClusterRollbacks rollbacks;
  private volatile long sequence;
  private volatile Optional<NamespaceSite> site = Optional.empty();

  /// Supplies the tree to which the endpoint is bound.
  interface Binding {
    ClusterTree tree() throws IOException;
  }

  ClusterHandovers(Skerry client, String root, Binding binding, ClusterRollbacks rollbacks) {
    this.rollbacks = rollbacks;
    this.client = client;
    this.files = client.files();
    this.root = root;
    this.namespace = (root + "/").split("/", -1)[1];
    this.binding = binding;
  }

  /// Returns the current primary, as far as the client knows. Its calls never reach another one.
  NamespaceSite site() throws SkerryException {
    Optional<NamespaceSite> known = site.filter(NamespaceSite::isCurrent);
    if (known.isEmpty()) {
      known = Optional.of(NamespaceSite.of(files, root));
      site = known;
    }
    return known.get();
  }

  @Override
  public boolean hasMoved() {
    return site.filter(it -> !it.isCurrent()).isPresent();
  }

  void advance(long seen) {
    sequence = seen;
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public Optional<Relocation> relocation(String earlier, String current, String position)
      throws IOException {
    if (FeedHints.cluster(earlier).equals(FeedHints.cluster(current))) {
      return rollbacks.relocation(earlier, current, position);
    }
    return relocation(
        FeedHints.cluster(earlier),
        Optional.of(FeedHints.incarnation(earlier)),
        FeedHints.cluster(current));
  }

  /// @param incarnation of the cluster `from`, as in [FeedHints#incarnation]; empty accepts any
  Optional<Relocation> relocation(String from, Optional<String> incarnation, String to)
      throws IOException {
    if (from.equals(to)) {
      return Optional.empty(); // A failback keeps the inodes, and saves what the failover had lost.
    }
    try {
      NamespaceSite current = site();
      String name = current.name();
      List<Handover> all = current.handovers();
      if (all.isEmpty()) { // An administrator's client does not follow, but may be pointed here.
        SiteLocations locations = client.cluster().partners().locateNamespaces();
        name = locations.site().name();
        all =
            locations.namespaces().stream()
                .filter(it -> it.namespace().equals(namespace))
                .flatMap(it -> it.handovers().stream())
                .toList();
      }
      return !all.isEmpty() && all.get(all.size() - 1).to().equals(to)
          ? relocation(name, all, from, incarnation)
          : Optional.empty();
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  /// Returns what has been lost since a cluster was last the primary; empty if it never was.
  static Optional<Relocation> relocation(
      String site, List<Handover> all, String cluster, Optional<String> incarnation) {
    int start = all.stream().map(Handover::from).toList().lastIndexOf(cluster);
    if (start < 0) {
      return Optional.empty();
    }
    Handover first = all.get(start);
    Optional<MirrorRecoveryPoint> point = first.recoveryPoint();
    long sequence =
        first.failover()
            ? point
                .map(it -> sequence(it.sourceFeed(), cluster, incarnation))
                .orElse(Relocation.UNKNOWN)
            : Relocation.COMPLETE;
    for (int i = start + 1; i < all.size(); i++) {
      if (!continues(all.get(i), all.get(i - 1))) {
        sequence = Relocation.UNKNOWN;
      }
    }
    String snapshot = point.map(MirrorRecoveryPoint::snapshot).orElse("");
    return Optional.of(new Relocation(site, first.atMillis(), sequence, snapshot));
  }

  private static long sequence(
      MirrorRecoveryPoint.FeedPosition feed, String cluster, Optional<String> incarnation) {
    if (!feed.cluster().equals(cluster)) {
      // The cluster has had no recovery point of its own since it became the primary.
      return feed.cluster().isEmpty() ? Relocation.UNKNOWN : 0;
    }
    return incarnation.stream().allMatch(Long.toHexString(feed.incarnation())::equals)
        ? feed.sequence()
        : Relocation.UNKNOWN;
  }

  /// Returns whether a handover has kept everything that the previous one brought.
  private static boolean continues(Handover next, Handover previous) {
    return next.from().equals(previous.to())
        && (!next.failover()
            || next.recoveryPoint()
                .filter(it ->
                    next.to().equals(previous.from())
                        || it.sourceTime().toEpochMilli() >= previous.atMillis())
                .isPresent());
  }

  private String snapshotRoot(String snapshot) {
    return '/' + namespace + "/.snapshots/" + snapshot;
  }

  private String inSnapshot(String snapshot, String path) {
    return snapshotRoot(snapshot)
        + root.substring(namespace.length() + 1)
        + (path.isEmpty() ? "" : "/" + path);
  }

  /// Returns whether the root is known to be missing from a [Relocation#snapshot].
  boolean lacksRoot(String snapshot) throws IOException {
    try {
      return !snapshot.isEmpty()
          && files.exists(snapshotRoot(snapshot))
          && !files.exists(inSnapshot(snapshot, ""));
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  @Override
  public Optional<Entry> statSnapshot(Relocation relocation, String path) throws IOException {
    String snapshot = relocation.snapshot();
    if (snapshot.isEmpty()) {
      return Optional.empty();
    }
    if (relocation.isRollback()) {
      return rollbacks.statUnchanged(binding.tree(), snapshot, path);
    }
    boolean exists = false;
    try {
      String top = snapshotRoot(snapshot);
      FileSystem pinned = site().files();
      long inode = pinned.stat(top).inode();
      exists = true;
      // An absolute symbolic link would lead to the current files.
      return Optional.of(
          ClusterTree.entry(
              pinned.stat(PinnedPath.beneath(inSnapshot(snapshot, path), top, inode))));
    } catch (SkerryException e) {
      if (ClusterErrors.ofRoot(e) instanceof OfflineException offline) {
        throw offline;
      }
      return exists && ClusterErrors.isMissing(e) ? Optional.of(Entry.ABSENT) : Optional.empty();
    }
  }

  @Override
  public Set<Long> existing(Set<Long> ids) throws IOException {
    try {
      return binding.tree().files().extension(LinkedInodes.class).find(root, ids);
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  @Override
  public byte[] annotation(String directory) throws IOException {
    try {
      return site().files().attributes().get(binding.tree().resolve(directory), ANNOTATION);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NO_DATA && !ClusterErrors.isMissing(e)) {
        throw ClusterErrors.ofEntry(e);
      }
      return new byte[0];
    }
  }

  @Override
  public void setAnnotation(String directory, byte[] value) throws IOException {
    try {
      site()
          .files()
          .attributes()
          .set(binding.tree().resolve(directory), ANNOTATION, value, FileAttributes.SetMode.ANY);
    } catch (SkerryException e) {
      throw ClusterErrors.ofEntry(e);
    }
  }
}
