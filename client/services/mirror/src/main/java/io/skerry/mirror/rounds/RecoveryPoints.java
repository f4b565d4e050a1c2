package io.skerry.mirror.rounds;

import io.skerry.client.SnapshotStatus;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkSide;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.sync.Side;
import io.skerry.sync.SyncReport;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides which snapshots the sides of a one-way link keep, and when one becomes the recovery
/// point. One thread runs the rounds; any thread may pin.
public final class RecoveryPoints {
  /// Makes the target equal to a snapshot, as `SnapshotReplicator.replicate` does.
  public interface Replication {
    SyncReport run(String snapshot, Optional<String> common) throws IOException;
  }

  private final Link link;
  private final SnapshotCopier snapshots;

  /// Held while a recovery point is replaced or pinned.
  private final Object retention = new Object();

  private volatile Set<String> pinned = Set.of();
  private Optional<String> attempted = Optional.empty();

  public RecoveryPoints(Link link) {
    this.link = link;
    this.snapshots = new SnapshotCopier(link);
  }

  SnapshotCopier snapshots() {
    return snapshots;
  }

  /// Replicates a new snapshot of `from`. If that is complete, it becomes the recovery point.
  ///
  /// @throws IOException also if the source was rolled back and the target may have newer data
  public SyncReport advance(Side from, Replication replication) throws IOException {
    LinkSide source = link.on(from);
    LinkSide target = link.on(from.other());
    Optional<String> common = target.row().recoveryPoint().map(MirrorRecoveryPoint::snapshot);
    Set<String> retained = new HashSet<>(pinned);
    common.ifPresent(retained::add);
    attempted.ifPresent(retained::add);
    MirrorRecoveryPoint point = source.createSnapshot(retained);
    attempted = Optional.of(point.snapshot());
    // Checked after the snapshot was taken, because a rollback can happen between any two calls.
    List<SnapshotStatus> all = source.snapshots();
    if (common.isPresent()
        && all.stream().map(SnapshotStatus::name).noneMatch(common.get()::equals)) {
      prepareOverwrite(from, common.get());
      common = Optional.empty();
    }
    snapshots.copy(from, all, point.snapshot(), common, replication);
    SyncReport report = replication.run(point.snapshot(), common);
    if (report.isComplete()) {
      commit(source, target, point);
    }
    return report;
  }

  private void prepareOverwrite(Side from, String recoveryPoint) throws IOException {
    LinkSide target = link.on(from.other());
    if (!MirrorPlanner.mayOverwrite(link.on(from).refresh(), target.refresh())) {
      throw new IOException(MirrorPlanner.rollbackMessage(link.rows(), from));
    }
    String name = "before-resync-" + recoveryPoint;
    target.preserve(name);
    link.log()
        .accept(
            "the sides have no common snapshot; comparing all files. The replica's files remain in"
                + " its snapshot "
                + name);
  }

  private void commit(LinkSide source, LinkSide target, MirrorRecoveryPoint point)
      throws IOException {
    synchronized (retention) {
      target.commit(point, pinned);
      source.commit(point, pinned);
    }
    long epoch = source.row().epoch();
    MirrorLink row = target.row();
    if (row.role() == Role.REPLICA && row.epoch() < epoch) {
      target.update(row.withRole(Role.REPLICA, epoch));
    }
  }

  /// Makes later rounds retain the current recovery point on both sides, and returns its name.
  public String pin(Side replica) throws IOException {
    synchronized (retention) {
      String name =
          link.on(replica)
              .row()
              .recoveryPoint()
              .orElseThrow(() ->
                  new IOException("the initial copy is not complete; see skerry mirror status"))
              .snapshot();
      pinned = Set.of(name);
      return name;
    }
  }

  public void unpin() {
    pinned = Set.of();
  }
}
