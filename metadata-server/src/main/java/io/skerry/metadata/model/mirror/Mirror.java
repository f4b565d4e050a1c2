package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/// One side of a mirror link.
///
/// @param slot numbers a namespace's links from 0 without gaps, so that every mutation can find
///   them with cached lookups instead of a scan
/// @param revision increases whenever `config` is replaced
@RecordBuilder
public record Mirror(
    int namespace,
    int slot,
    String id,
    String name,
    long revision,
    MirrorConfig config,
    Promotion promotion,
    Fence fence,
    Snapshots snapshots,
    Status status)
    implements Row, MirrorBuilder.With {
  /// Starts the names of the snapshots that belong to links.
  public static final String SNAPSHOT_PREFIX = "mirror-";

  /// Their `Snapshot.schedule`.
  public static final String SNAPSHOT_SCHEDULE = "mirror";

  /// A running service reports more often than this.
  private static final long REPORT_PERIOD_MILLIS = 15_000;

  private static final long SILENCE_MILLIS = 60_000;

  /// Protects the result of a failover from the service.
  ///
  /// @param promoted whether a failover made this side the primary
  /// @param demotionRequested whether an administrator's switchover or failback is pending
  public record Promotion(boolean promoted, boolean demotionRequested) {
    public static final Promotion NONE = new Promotion(false, false);
  }

  /// Identifies the one client that acts for the link, independently of its sessions.
  public record Fence(String principal, long token) {
    public static final Fence NONE = new Fence("", 0);
  }

  /// The snapshots that belong to the link.
  ///
  /// @param dirty whether a round or a failover has changed only part of the tree so far
  public record Snapshots(
      List<String> names, Optional<MirrorRecoveryPoint> recoveryPoint, boolean dirty) {
    public static final Snapshots NONE = new Snapshots(List.of(), Optional.empty(), false);

    public Snapshots {
      names = List.copyOf(names);
    }
  }

  /// The last report. Its paths and error are not for ordinary users.
  ///
  /// @param atMillis the leader's time of the report, or else of the link's creation
  /// @param service names the service that acquired the fence last; empty if another client did
  public record Status(Optional<MirrorReport> report, long atMillis, String service) {}

  public static RowKey<Mirror> key(int namespace, int slot) {
    return new KeyBytes(8).int32(namespace).int32(slot).key(Table.MIRROR);
  }

  public static RowRange<Mirror> all() {
    return RowRange.all(Table.MIRROR);
  }

  @Override
  public RowKey<Mirror> key() {
    return key(namespace, slot);
  }

  public MirrorConfig.Role role() {
    return config.role();
  }

  /// Returns whether this cluster's administrator has requested a failback, which lets the service
  /// merge the former primary's changes into the current one.
  public boolean isFailingBack() {
    return promotion.demotionRequested()
        && config.pendingRoleChange().isPresent()
        && config.request().orElseThrow().kind() == MirrorConfig.Request.Kind.FAILBACK;
  }

  /// Returns whether this side is a replica without a recovery point. Its tree then passes through
  /// the primary's old snapshots, with their old permissions.
  public boolean isInitialCopy() {
    return role() == MirrorConfig.Role.REPLICA && snapshots.recoveryPoint().isEmpty();
  }

  /// Returns whether this side is frozen and may have changes that the current primary lacks.
  public boolean isFormerPrimary() {
    return config
        .freezeReason()
        .filter(it ->
            it == MirrorConfig.FreezeReason.SUPERSEDED || it == MirrorConfig.FreezeReason.RESTORED)
        .isPresent();
  }

  public MirrorReport report() {
    return status.report().orElse(MirrorReport.IN_SYNC);
  }

  public long reportAgeMillis(long nowMillis) {
    return Math.max(0, nowMillis - status.atMillis());
  }

  /// Returns the reported lag, which keeps growing if reports stop.
  public long lagMillis(long nowMillis) {
    long age = reportAgeMillis(nowMillis);
    boolean current = status.report().isPresent() && age <= REPORT_PERIOD_MILLIS;
    return report().lag().toMillis() + (current ? 0 : age);
  }

  /// Returns whether a report is overdue. A scheduled service need not run between its rounds.
  public boolean isSilent(long nowMillis) {
    return reportAgeMillis(nowMillis) - SILENCE_MILLIS > config.settings().interval().toMillis();
  }

  /// Returns the next revision.
  public Mirror withConfig(MirrorConfig changed, Promotion protection) {
    return with().revision(revision + 1).config(changed).promotion(protection).build();
  }

  public Mirror withDirty(boolean dirty) {
    return withSnapshots(new Snapshots(snapshots.names(), snapshots.recoveryPoint(), dirty));
  }

  /// Returns the row for a cluster that is restored from a backup.
  ///
  /// @param gap exceeds the number of revisions since the backup
  public Mirror restored(long gap) {
    return with()
        .revision(revision + gap)
        .config(config.restored())
        .promotion(new Promotion(promotion.promoted(), false))
        .fence(Fence.NONE)
        .build();
  }
}
