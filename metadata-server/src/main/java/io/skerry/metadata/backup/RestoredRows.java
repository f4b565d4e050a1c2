package io.skerry.metadata.backup;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.store.Pack;
import io.skerry.proto.types.CredentialKind;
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

  /// Smaller gap for the IDs that are shown to operators.
  static final int SMALL_GAP = 1_000;

  private static final String NO_PRINCIPAL = "";

  /// Returns the row to store in the restored cluster, or empty if the row is dropped.
  public Optional<Row> transform(Row row) {
    return switch (row.key().table()) {
      case CLUSTER -> Optional.of(withNewIncarnation((ClusterIdentity) row));
      case INODE -> Optional.of(withShiftedVersion((Inode) row));
      case HISTORY -> Optional.of(withTransformedValue((HistoryRow) row));
      case SNAPSHOT -> Optional.of(withoutSiteSchedule((Snapshot) row));
      case FILE_VERSION, RESTORE_POINT_INDEX, DELETED_RESTORE_POINT -> Optional.of(row);
      case DELETED_DIRECTORY, DELETED_DENTRY, HISTORY_INDEX, SUCCESSOR, TOMBSTONE ->
          Optional.of(row);
      case COUNTER -> advanced((Counter) row);
      case MAP_VERSION -> Optional.of(new MapVersion(((MapVersion) row).version() + GAP));
      // The restored cluster has different metadata servers.
      case METADATA_GROUP ->
          Optional.of(MetadataGroup.withDefaults(((MetadataGroup) row).number()));
      case PLACEMENT_GROUP -> Optional.of(withAllMembersBackfilling((PlacementGroup) row));
      // No client can renew the session, so it expires and releases its resources.
      case SESSION -> Optional.of(((Session) row).withPrincipal(NO_PRINCIPAL));
      // Allocated chunks may have been committed after the backup and must not be deleted.
      case ALLOCATION -> ((Allocation) row).isChunk() ? Optional.empty() : Optional.of(row);
      case RESERVED_BYTES, SHARE_INDEX -> Optional.empty();
      case SECRET -> ((Secret) row).kind() == Secret.Kind.MAC ? Optional.empty() : Optional.of(row);
      // Other backups may need chunks that were already unreferenced when this one was taken.
      case BACKUP -> completedIfRestored((Backup) row);
      // An unreferenced chunk may have been deleted after the backup.
      case CHUNK -> ifReferenced((Chunk) row);
      case MIRROR -> Optional.of(((Mirror) row).restored(GAP));
      case MIRROR_PARTNER, HANDOVERS, SITE_NAME -> Optional.of(row);
      // Tokens may have been used or revoked after the backup.
      case TOKEN -> Optional.empty();
      case REVOCATION_HISTORY, WITHDRAWAL, WITHDRAWAL_INDEX, WITHDRAWAL_MARK -> Optional.of(row);
      case CREDENTIAL -> Optional.of(row).filter(RestoredRows::isLongLived);
      case PLACED_CHUNK, PLACEMENT_GROUP_TOTAL, PENDING_DELETION, MEMBER_BACKLOG, ERASURE_INDEX ->
          Optional.empty();
      case TIER_INDEX, TIER_TOTAL, PACKED_CHUNK, PACK_USAGE, WRITE_DELEGATIONS -> Optional.empty();
      case EXTERNAL_STORE, IDENTITY_PROVIDER, IMPORTED_PROVIDER_ACCOUNT -> Optional.of(row);
      // The original cluster may still use the token, and a provider treats reuse as theft.
      case PROVIDER_ACCOUNT -> Optional.of(((ProviderAccount) row).withRefreshToken(""));
      // No worker will finish the upload. The object, if any, is deleted as unknown.
      case PACK ->
          ((Pack) row).state() == Pack.State.UPLOADING ? Optional.empty() : Optional.of(row);
      case MISSING_REPLICA, GARBAGE, SWEEP, INCONSISTENCY, USED_INODES -> Optional.empty();
      // A restore starts another history, in which no progress token is valid.
      case TIMELINE, RECENT_REVOCATIONS, ROLLBACK, PARTNER_TOKEN -> Optional.empty();
      case MAC_ROTATION, OUTCOME, PEER, JOB_PAUSE, RETAINED_CHUNK -> Optional.empty();
      case ACL, BACKUP_PINS, DENTRY, DETACHED, EXTENDED_ATTRIBUTE, EXTENT -> Optional.of(row);
      case ISSUED_CREDENTIAL, FEED, FEED_TIMELINE, LINK_NAME, ACTIVITY -> Optional.of(row);
      case LINKED_ACCOUNT, ACCESS_EXCHANGE, MENTIONED_ID, MENTION_SCAN -> Optional.of(row);
      case RELOCATION -> Optional.of(Relocation.started(((Relocation) row).namespace(), 1));
      case REENCRYPTION, PENDING_REENCRYPTION, DELETED_NAMESPACE, DELETED_ACCOUNT ->
          Optional.of(row);
      case FILE_KEY, COMPACTION_CANDIDATE, RETIRED_KEY, INLINE_BYTES -> Optional.of(row);
      case LOCK, LOCK_FENCE, MASTER_KEY, NAMESPACE, NODE, QUOTA_SCAN, SYNC_JOB -> Optional.of(row);
      case REVOKED_CREDENTIAL, STAGED, TRASH, USER, USER_GROUP, DIRECTORY_QUOTA -> Optional.of(row);
      case MULTIPART_UPLOAD, UPLOAD_PART, DELETE_MARKER, BUCKET_NAME -> Optional.of(row);
    };
  }

  private static Optional<Row> ifReferenced(Chunk chunk) {
    return chunk.liveBytes() == 0 ? Optional.empty() : Optional.of(withoutRetainedReplicas(chunk));
  }

  private static Optional<Row> advanced(Counter counter) {
    return Optional.of(counter)
        .filter(r -> r.kind() != Counter.Kind.RETAINED_BYTES)
        .filter(r -> r.kind() != Counter.Kind.STORE_ROLLBACK)
        .map(r -> new Counter(r.kind(), r.scope(), r.value() + gap(r.kind())));
  }

  private Optional<Row> completedIfRestored(Backup row) {
    return row.id() == backup ? Optional.of(row.completed(untilMillis)) : Optional.empty();
  }

  private ClusterIdentity withNewIncarnation(ClusterIdentity identity) {
    return new ClusterIdentity(
        identity.cluster(),
        incarnation,
        identity.formatLevel(),
        identity.dataGroups(),
        ClusterIdentity.OrphanPolicy.RETAIN);
  }

  /// The secrets of access tokens derive from the MAC secret, which a restore replaces. The other
  /// credentials return as they were, until the withdrawal log ends those that were revoked.
  private static boolean isLongLived(Row credential) {
    return ((Credential) credential).kind() != CredentialKind.TOKEN;
  }

  private static Inode withShiftedVersion(Inode inode) {
    return inode.type() == FileType.REGULAR ? inode.withVersion(inode.version() + GAP) : inode;
  }

  /// Data versions shift as in live inodes, so that unchanged files still compare equal.
  private HistoryRow withTransformedValue(HistoryRow row) {
    return new HistoryRow(row.original(), row.generation(), row.value().flatMap(this::transform));
  }

  /// A site's recovery point may be the only readable state, so only a user may delete it.
  private static Snapshot withoutSiteSchedule(Snapshot snapshot) {
    return SiteSnapshot.RECOVERY_POINT.siteOf(snapshot).isPresent()
        ? snapshot.withSchedule("")
        : snapshot;
  }

  /// The replicas of an erasure-coded chunk, and those in secondary placement groups, were not
  /// retained for this backup and may be deleted.
  private static Chunk withoutRetainedReplicas(Chunk row) {
    Chunk chunk = row.withSecondaries(List.of());
    return chunk
        .shardSet()
        .map(coded -> chunk.withShards(coded, /* keepReplicas= */ false))
        .orElse(chunk);
  }

  /// Returns how far a counter skips ahead.
  private static long gap(Counter.Kind kind) {
    return switch (kind) {
      case INODE, FILE_KEY, SESSION, FENCE, GENERATION, OBJECT_VERSION, MULTIPART_UPLOAD -> GAP;
      case SNAPSHOT_VIEW -> InodeId.MAX_SNAPSHOT_VIEW / 16; // views wrap around
      case PLACEMENT_GROUP, BACKUP, UID, GID, NAMESPACE -> SMALL_GAP;
      // Chunk IDs and feed cursors include the incarnation, and the remaining counters describe
      // current state.
      case CHUNK, FEED, FEED_TRIMMED, FEED_TIMELINE, DETACHED, NODE -> 0;
      case INODES_LIVE, BYTES_LIVE, ERASURE_CODED_BYTES, INLINE_BYTES, RETAINED_BYTES -> 0;
      case NEWEST_SNAPSHOT, SNAPSHOTS, FILE_VERSIONS, DELETED_RESTORE_POINTS -> 0;
      case TIMELINE, TIMELINE_STARTED, ID_CLOCK, INHERITED_INODES, STORE_ROLLBACK, LINKS_BOUND -> 0;
      case CONVERSION_INPUT, CONVERSION_POSITION, CONVERSION_STARTED, SHARES_CONVERTED -> 0;
      case CA_RETIREMENT, HISTORY_ROWS, HISTORY_BYTES, VERSION_BYTES -> 0;
      case CHOSEN_UID, CHOSEN_GID, FORMER_UID, REASSIGNED -> 0;
      case BACKUP_INTERVAL, BACKUP_KEEP, BACKUP_STORE, LAST_BACKUP, STORE, RELOCATIONS -> 0;
      case TRASH, TRASH_TRIMMED, TRASH_EVICTION, RECLAIMING_SPACE, SPACE_REQUEST -> 0;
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
            .map(member ->
                new PlacementGroup.Member(
                    member.node(), PlacementGroup.State.BACKFILLING, nextEpoch))
            .toList();
    return group.withMembers(members);
  }
}
