package io.skerry.metadata.backup;

import io.skerry.metadata.model.AccessToken;
import io.skerry.metadata.model.Acl;
import io.skerry.metadata.model.ActiveMasterKey;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.DeletedAccount;
import io.skerry.metadata.model.DeletedDentry;
import io.skerry.metadata.model.DeletedDirectory;
import io.skerry.metadata.model.DeletedNamespace;
import io.skerry.metadata.model.DeletedRestorePoint;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DerivedRow;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.FeedTimeline;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.HistoryIndex;
import io.skerry.metadata.model.HistoryRow;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.IssuedCredential;
import io.skerry.metadata.model.JobPause;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.model.Lock;
import io.skerry.metadata.model.LockFence;
import io.skerry.metadata.model.MacRotation;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.Mirror;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.OutcomeRecord;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.PendingReencryption;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.QuotaScan;
import io.skerry.metadata.model.Reencryption;
import io.skerry.metadata.model.RestorePoint;
import io.skerry.metadata.model.RestorePointIndex;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.RevokedToken;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.model.SiteSnapshot;
import io.skerry.metadata.model.Snapshot;
import io.skerry.metadata.model.StagedInode;
import io.skerry.metadata.model.Successor;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.model.SyncJob;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.model.Tombstone;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.model.UsedInodes;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.model.WriteDelegations;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Transforms the rows of a backup for the restored cluster (ADR 0026). File names and data are
/// unchanged.
///
/// IDs and leases issued after the backup must not become valid for other objects or users, so
/// sessions are invalidated and ID counters skip ahead. Storage nodes have also changed since the
/// backup, so every placement group member must confirm each chunk again, and chunks unknown to the
/// metadata are not treated as garbage.
///
/// @param incarnation the incarnation of the restored cluster
/// @param backup ID of the source backup, whose data is retained until `untilMillis`
public record RestoredRows(long incarnation, long backup, long untilMillis) {
  /// Exceeds the number of IDs that can be issued between a backup and the loss of the cluster.
  static final long GAP = 1L << 32;

  /// Smaller gap for placement group and backup IDs, which are shown to operators.
  static final int SMALL_GAP = 1_000;

  private static final String NO_PRINCIPAL = "";

  /// Returns the row to store in the restored cluster, or empty if the row is dropped.
  public Optional<Row> transform(Row row) {
    return switch (row) {
      case ClusterIdentity r ->
          Optional.of(
              new ClusterIdentity(
                  r.cluster(),
                  incarnation,
                  r.formatLevel(),
                  r.dataGroups(),
                  ClusterIdentity.OrphanPolicy.RETAIN));
      case Inode r ->
          Optional.of(r.type() == FileType.REGULAR ? r.withVersion(r.version() + GAP) : r);
      // Data versions shift as in live inodes, so that unchanged files still compare equal.
      case HistoryRow r ->
          Optional.of(
              new HistoryRow(r.original(), r.generation(), r.value().flatMap(this::transform)));
      // A site's recovery point may be the only readable state, so only a user may delete it.
      case Snapshot r when SiteSnapshot.RECOVERY_POINT.siteOf(r).isPresent() ->
          Optional.of(r.withSchedule(""));
      case RestorePoint _, RestorePointIndex _, DeletedRestorePoint _, DeletedDirectory _ ->
          Optional.of(row);
      case DeletedDentry _, HistoryIndex _, Successor _, Tombstone _ -> Optional.of(row);
      case Counter r ->
          r.kind() == Counter.Kind.RETAINED_BYTES
              ? Optional.empty()
              : Optional.of(new Counter(r.kind(), r.scope(), r.value() + gap(r.kind())));
      case MapVersion r -> Optional.of(new MapVersion(r.version() + GAP));
      // The restored cluster has different metadata servers.
      case MetadataGroup r -> Optional.of(MetadataGroup.withDefaults(r.number()));
      case PlacementGroup r -> Optional.of(withAllMembersBackfilling(r));
      // No client can renew the session, so it expires and releases its resources.
      case Session r -> Optional.of(r.withPrincipal(NO_PRINCIPAL));
      // Allocated chunks may have been committed after the backup and must not be deleted.
      case Allocation r -> r.isChunk() ? Optional.empty() : Optional.of(r);
      case Secret r -> r.kind() == Secret.Kind.MAC ? Optional.empty() : Optional.of(r);
      // Other backups may need chunks that were already unreferenced when this one was taken.
      case Backup r -> r.id() == backup ? Optional.of(r.completed(untilMillis)) : Optional.empty();
      // An unreferenced chunk may have been deleted after the backup.
      case Chunk r ->
          r.liveBytes() == 0 ? Optional.empty() : Optional.of(withoutRetainedReplicas(r));
      case Mirror r -> Optional.of(r.restored(GAP));
      // Tokens may have been used or revoked after the backup.
      case Token _, AccessToken _ -> Optional.empty();
      case DerivedRow _, MissingReplica _, Garbage _, Sweep _, Inconsistency _ -> Optional.empty();
      case WriteDelegations _, UsedInodes _ -> Optional.empty();
      case MacRotation _, OutcomeRecord _, Peer _, JobPause _, RetainedChunk _ -> Optional.empty();
      case Acl _, BackupPins _, Dentry _, DetachedInode _, ExtendedAttribute _, Extent _ ->
          Optional.of(row);
      case IssuedCredential _, FeedBatch _, FeedTimeline _, LinkName _ -> Optional.of(row);
      case Reencryption _, PendingReencryption _, DeletedNamespace _, DeletedAccount _ ->
          Optional.of(row);
      case FileKey _, CompactionCandidate _, RetiredKey _, InlineBytes _ -> Optional.of(row);
      case Lock _, LockFence _, ActiveMasterKey _, Namespace _, Node _, QuotaScan _, SyncJob _ ->
          Optional.of(row);
      case RevokedToken _, StagedInode _, TrashedInode _, User _, UserGroup _, DirectoryQuota _ ->
          Optional.of(row);
    };
  }

  /// Replicas of an erasure-coded chunk were retained only for older backups and may be deleted.
  private static Chunk withoutRetainedReplicas(Chunk chunk) {
    return chunk
        .shardSet()
        .map(coded -> chunk.withShards(coded, /* keepReplicas= */ false))
        .orElse(chunk);
  }

  /// Returns how far a counter skips ahead.
  private static long gap(Counter.Kind kind) {
    return switch (kind) {
      case INODE, FILE_KEY, SESSION, FENCE, GENERATION -> GAP;
      case SNAPSHOT_VIEW -> InodeId.MAX_SNAPSHOT_VIEW / 16; // views wrap around
      case PLACEMENT_GROUP, BACKUP -> SMALL_GAP;
      // Chunk IDs and feed cursors include the incarnation, users keep their IDs, and the remaining
      // counters describe current state.
      case CHUNK, FEED, FEED_TRIMMED, FEED_TIMELINE, UID, GID, DETACHED, NAMESPACE, NODE -> 0;
      case INODES_LIVE, BYTES_LIVE, ERASURE_CODED_BYTES, INLINE_BYTES, RETAINED_BYTES -> 0;
      case NEWEST_SNAPSHOT, SNAPSHOTS, FILE_VERSIONS, DELETED_RESTORE_POINTS -> 0;
      case CA_RETIREMENT, HISTORY_ROWS, HISTORY_BYTES -> 0;
      case BACKUP_INTERVAL, BACKUP_KEEP, LAST_BACKUP -> 0;
      case TRASH, TRASH_TRIMMED, TRASH_EVICTION, RECLAIMING_SPACE -> 0;
      case KEYS_REWRAPPED,
          OLDEST_KEY_VERSION,
          DIRECTORY_QUOTAS,
          QUOTA_SCAN_DIRECTORY,
          TRANSCODE_REMAINING ->
          0;
    };
  }

  /// Marks every member as backfilling. Each chunk then counts as a missing replica until the
  /// member sends a receipt for it.
  private static PlacementGroup withAllMembersBackfilling(PlacementGroup group) {
    int nextEpoch = group.epoch() + 1;
    List<PlacementGroup.Member> members =
        group.members().stream()
            .map(
                member ->
                    new PlacementGroup.Member(
                        member.node(), PlacementGroup.State.BACKFILLING, nextEpoch))
            .toList();
    return group.withMembers(members);
  }
}
