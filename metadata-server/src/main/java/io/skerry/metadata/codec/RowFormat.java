package io.skerry.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.proto.stored.AccessExchangeRow;
import io.skerry.proto.stored.AclRow;
import io.skerry.proto.stored.ActiveMasterKeyRow;
import io.skerry.proto.stored.ActivityRow;
import io.skerry.proto.stored.AllocationRow;
import io.skerry.proto.stored.BackupPinsRow;
import io.skerry.proto.stored.BackupRow;
import io.skerry.proto.stored.BucketNameRow;
import io.skerry.proto.stored.ChunkRow;
import io.skerry.proto.stored.ClusterRow;
import io.skerry.proto.stored.CompactionCandidateRow;
import io.skerry.proto.stored.CounterRow;
import io.skerry.proto.stored.CredentialRow;
import io.skerry.proto.stored.DeleteMarkerRow;
import io.skerry.proto.stored.DeletedAccountRow;
import io.skerry.proto.stored.DeletedDentryRow;
import io.skerry.proto.stored.DeletedDirectoryRow;
import io.skerry.proto.stored.DeletedNamespaceRow;
import io.skerry.proto.stored.DeletedRestorePointRow;
import io.skerry.proto.stored.DentryRow;
import io.skerry.proto.stored.DetachedInodeRow;
import io.skerry.proto.stored.DirectoryQuotaRow;
import io.skerry.proto.stored.ErasureIndexRow;
import io.skerry.proto.stored.ExtendedAttributeRow;
import io.skerry.proto.stored.ExtentRow;
import io.skerry.proto.stored.ExternalStoreRow;
import io.skerry.proto.stored.FeedBatchRow;
import io.skerry.proto.stored.FeedTimelineRow;
import io.skerry.proto.stored.FileKeyRow;
import io.skerry.proto.stored.FileVersionRow;
import io.skerry.proto.stored.GarbageRow;
import io.skerry.proto.stored.HandoversRow;
import io.skerry.proto.stored.HistoryEntryRow;
import io.skerry.proto.stored.IdentityProviderRow;
import io.skerry.proto.stored.ImportedProviderAccountRow;
import io.skerry.proto.stored.InconsistencyRow;
import io.skerry.proto.stored.InlineBytesRow;
import io.skerry.proto.stored.InodeRow;
import io.skerry.proto.stored.IssuedCredentialRow;
import io.skerry.proto.stored.JobPauseRow;
import io.skerry.proto.stored.LinkNameRow;
import io.skerry.proto.stored.LinkedAccountRow;
import io.skerry.proto.stored.LockFenceRow;
import io.skerry.proto.stored.LockRow;
import io.skerry.proto.stored.MacRotationRow;
import io.skerry.proto.stored.MapVersionRow;
import io.skerry.proto.stored.MemberBacklogRow;
import io.skerry.proto.stored.MentionScanRow;
import io.skerry.proto.stored.MentionedIdRow;
import io.skerry.proto.stored.MetadataGroupRow;
import io.skerry.proto.stored.MirrorPartnerRow;
import io.skerry.proto.stored.MirrorRow;
import io.skerry.proto.stored.MissingReplicaRow;
import io.skerry.proto.stored.MultipartUploadRow;
import io.skerry.proto.stored.NamespaceRow;
import io.skerry.proto.stored.NodeRow;
import io.skerry.proto.stored.OutcomeRow;
import io.skerry.proto.stored.PackRow;
import io.skerry.proto.stored.PackUsageRow;
import io.skerry.proto.stored.PackedChunkRow;
import io.skerry.proto.stored.PartnerTokenRow;
import io.skerry.proto.stored.PeerRow;
import io.skerry.proto.stored.PendingDeletionRow;
import io.skerry.proto.stored.PendingReencryptionRow;
import io.skerry.proto.stored.PlacedChunkRow;
import io.skerry.proto.stored.PlacementGroupRow;
import io.skerry.proto.stored.PlacementGroupTotalRow;
import io.skerry.proto.stored.ProviderAccountRow;
import io.skerry.proto.stored.QuotaScanRow;
import io.skerry.proto.stored.RecentRevocationsRow;
import io.skerry.proto.stored.ReencryptionRow;
import io.skerry.proto.stored.RelocationRow;
import io.skerry.proto.stored.ReservedBytesRow;
import io.skerry.proto.stored.RestorePointIndexRow;
import io.skerry.proto.stored.RetainedChunkRow;
import io.skerry.proto.stored.RetiredKeyRow;
import io.skerry.proto.stored.RevocationHistoryRow;
import io.skerry.proto.stored.RevokedCredentialRow;
import io.skerry.proto.stored.RollbackRow;
import io.skerry.proto.stored.SecretRow;
import io.skerry.proto.stored.SessionRow;
import io.skerry.proto.stored.ShareIndexRow;
import io.skerry.proto.stored.SiteNameRow;
import io.skerry.proto.stored.SnapshotRow;
import io.skerry.proto.stored.StagedInodeRow;
import io.skerry.proto.stored.SuccessorRow;
import io.skerry.proto.stored.SweepRow;
import io.skerry.proto.stored.SyncJobRow;
import io.skerry.proto.stored.TierIndexRow;
import io.skerry.proto.stored.TierTotalRow;
import io.skerry.proto.stored.TimelineRow;
import io.skerry.proto.stored.TokenRow;
import io.skerry.proto.stored.TrashedInodeRow;
import io.skerry.proto.stored.UploadPartRow;
import io.skerry.proto.stored.UsedInodesRow;
import io.skerry.proto.stored.UserGroupRow;
import io.skerry.proto.stored.UserRow;
import io.skerry.proto.stored.WithdrawalIndexRow;
import io.skerry.proto.stored.WithdrawalMarkRow;
import io.skerry.proto.stored.WithdrawalRow;
import io.skerry.proto.stored.WriteDelegationsRow;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The protobuf message of a table, and the conversions between it and the table's rows.
record RowFormat<M extends MessageLite, R extends Row>(
    Parser<M> parser, Decoder<M, R> decoder, Function<R, MessageLite> encoder) {
  /// Filled on demand, because linking all conversions would delay the server's start.
  private static final Map<Table, RowFormat<?, ?>> FORMATS = new ConcurrentHashMap<>();

  interface Decoder<M, R> {
    R apply(M message) throws InvalidProtocolBufferException;
  }

  static MessageLite message(Row row) {
    return FORMATS.computeIfAbsent(row.key().table(), RowFormat::create).encode(row);
  }

  /// @throws IllegalArgumentException if a field has an invalid value
  static Row row(Table table, ByteBuffer body) throws InvalidProtocolBufferException {
    return FORMATS.computeIfAbsent(table, RowFormat::create).decode(body);
  }

  @SuppressWarnings("unchecked") // A row's key names its table.
  private MessageLite encode(Row row) {
    return encoder.apply((R) row);
  }

  private R decode(ByteBuffer body) throws InvalidProtocolBufferException {
    return decoder.apply(parser.parseFrom(body));
  }

  private static <M extends MessageLite, R extends Row> RowFormat<M, R> of(
      Parser<M> parser, Decoder<M, R> decoder, Function<R, MessageLite> encoder) {
    return new RowFormat<>(parser, decoder, encoder);
  }

  private static RowFormat<?, ?> create(Table table) {
    return switch (table) {
      case LINKED_ACCOUNT ->
          of(LinkedAccountRow.parser(), AccountRows::decode, AccountRows::encode);
      case ACCESS_EXCHANGE ->
          of(AccessExchangeRow.parser(), AccountRows::decode, AccountRows::encode);
      case ACTIVITY -> of(ActivityRow.parser(), ActivityRows::activity, ActivityRows::message);
      case BACKUP -> of(BackupRow.parser(), BackupRows::backup, BackupRows::message);
      case BACKUP_PINS -> of(BackupPinsRow.parser(), BackupRows::pins, BackupRows::message);
      case RETAINED_CHUNK ->
          of(RetainedChunkRow.parser(), BackupRows::retainedChunk, BackupRows::message);
      case CHUNK -> of(ChunkRow.parser(), ChunkRows::chunk, ChunkRows::message);
      case RELOCATION -> of(RelocationRow.parser(), ChunkRows::relocation, ChunkRows::message);
      case INLINE_BYTES -> of(InlineBytesRow.parser(), ChunkRows::inlineBytes, ChunkRows::message);
      case COMPACTION_CANDIDATE ->
          of(CompactionCandidateRow.parser(), ChunkRows::compactionCandidate, ChunkRows::message);
      case COUNTER -> of(CounterRow.parser(), ClusterRows::counter, ClusterRows::message);
      case CLUSTER -> of(ClusterRow.parser(), ClusterRows::cluster, ClusterRows::message);
      case NODE -> of(NodeRow.parser(), ClusterRows::node, ClusterRows::message);
      case SECRET -> of(SecretRow.parser(), ClusterRows::secret, ClusterRows::message);
      case PEER -> of(PeerRow.parser(), ClusterRows::peer, ClusterRows::message);
      case METADATA_GROUP ->
          of(MetadataGroupRow.parser(), ClusterRows::metadataGroup, ClusterRows::message);
      case JOB_PAUSE -> of(JobPauseRow.parser(), ClusterRows::jobPause, ClusterRows::message);
      case DELETED_NAMESPACE ->
          of(DeletedNamespaceRow.parser(), DeletionRows::decode, DeletionRows::encode);
      case DELETED_ACCOUNT ->
          of(DeletedAccountRow.parser(), DeletionRows::decode, DeletionRows::encode);
      case LINK_NAME -> of(LinkNameRow.parser(), FeedRows::linkName, FeedRows::message);
      case FEED_TIMELINE -> of(FeedTimelineRow.parser(), FeedRows::timeline, FeedRows::message);
      case FEED -> of(FeedBatchRow.parser(), FeedRows::batch, FeedRows::message);
      case TRASH -> of(TrashedInodeRow.parser(), FeedRows::trashed, FeedRows::message);
      case INODE -> of(InodeRow.parser(), FileRows::inode, FileRows::message);
      case DENTRY -> of(DentryRow.parser(), FileRows::dentry, FileRows::message);
      case EXTENT -> of(ExtentRow.parser(), FileRows::extent, FileRows::message);
      case DETACHED -> of(DetachedInodeRow.parser(), FileRows::detached, FileRows::message);
      case EXTENDED_ATTRIBUTE ->
          of(ExtendedAttributeRow.parser(), FileRows::extendedAttribute, FileRows::message);
      case ACL -> of(AclRow.parser(), FileRows::acl, FileRows::message);
      case SNAPSHOT -> of(SnapshotRow.parser(), HistoryRows::snapshot, HistoryRows::message);
      case FILE_VERSION -> of(FileVersionRow.parser(), HistoryRows::version, HistoryRows::message);
      case DELETED_DIRECTORY ->
          of(DeletedDirectoryRow.parser(), HistoryRows::directory, HistoryRows::message);
      case DELETED_DENTRY ->
          of(DeletedDentryRow.parser(), HistoryRows::dentry, HistoryRows::message);
      case RESTORE_POINT_INDEX ->
          of(RestorePointIndexRow.parser(), HistoryRows::index, HistoryRows::message);
      case DELETED_RESTORE_POINT ->
          of(DeletedRestorePointRow.parser(), HistoryRows::deleted, HistoryRows::message);
      case HISTORY -> of(HistoryEntryRow.parser(), HistoryRows::history, HistoryRows::message);
      case HISTORY_INDEX -> of(HistoryEntryRow.parser(), HistoryRows::index, HistoryRows::message);
      case SUCCESSOR -> of(SuccessorRow.parser(), HistoryRows::successor, HistoryRows::message);
      case PLACED_CHUNK -> of(PlacedChunkRow.parser(), IndexRows::row, IndexRows::message);
      case PLACEMENT_GROUP_TOTAL ->
          of(PlacementGroupTotalRow.parser(), IndexRows::row, IndexRows::message);
      case PENDING_DELETION -> of(PendingDeletionRow.parser(), IndexRows::row, IndexRows::message);
      case MEMBER_BACKLOG -> of(MemberBacklogRow.parser(), IndexRows::row, IndexRows::message);
      case ERASURE_INDEX -> of(ErasureIndexRow.parser(), IndexRows::row, IndexRows::message);
      case TIER_INDEX -> of(TierIndexRow.parser(), IndexRows::row, IndexRows::message);
      case TIER_TOTAL -> of(TierTotalRow.parser(), IndexRows::row, IndexRows::message);
      case PACKED_CHUNK -> of(PackedChunkRow.parser(), IndexRows::row, IndexRows::message);
      case PACK_USAGE -> of(PackUsageRow.parser(), IndexRows::row, IndexRows::message);
      case REENCRYPTION -> of(ReencryptionRow.parser(), KeyRows::reencryption, KeyRows::message);
      case PENDING_REENCRYPTION ->
          of(PendingReencryptionRow.parser(), KeyRows::pendingReencryption, KeyRows::message);
      case FILE_KEY -> of(FileKeyRow.parser(), KeyRows::fileKey, KeyRows::message);
      case RETIRED_KEY -> of(RetiredKeyRow.parser(), KeyRows::retiredKey, KeyRows::message);
      case MAC_ROTATION -> of(MacRotationRow.parser(), KeyRows::macRotation, KeyRows::message);
      case MASTER_KEY -> of(ActiveMasterKeyRow.parser(), KeyRows::masterKey, KeyRows::message);
      case LOCK -> of(LockRow.parser(), LockRows::lock, LockRows::message);
      case LOCK_FENCE -> of(LockFenceRow.parser(), LockRows::fence, LockRows::message);
      case MIRROR -> of(MirrorRow.parser(), MirrorRows::link, MirrorRows::message);
      case NAMESPACE -> of(NamespaceRow.parser(), NamespaceRows::decode, NamespaceRows::encode);
      case MULTIPART_UPLOAD ->
          of(MultipartUploadRow.parser(), ObjectRows::upload, ObjectRows::message);
      case UPLOAD_PART -> of(UploadPartRow.parser(), ObjectRows::part, ObjectRows::message);
      case DELETE_MARKER -> of(DeleteMarkerRow.parser(), ObjectRows::marker, ObjectRows::message);
      case MENTIONED_ID -> of(MentionedIdRow.parser(), OwnerRows::mentionedId, OwnerRows::message);
      case MENTION_SCAN -> of(MentionScanRow.parser(), OwnerRows::mentionScan, OwnerRows::message);
      case BUCKET_NAME -> of(BucketNameRow.parser(), OwnerRows::bucketName, OwnerRows::message);
      case MIRROR_PARTNER ->
          of(MirrorPartnerRow.parser(), PartnerRows::partner, PartnerRows::message);
      case HANDOVERS -> of(HandoversRow.parser(), PartnerRows::handovers, PartnerRows::message);
      case SITE_NAME ->
          of(SiteNameRow.parser(), it -> new SiteName(it.getName()), PartnerRows::message);
      case ALLOCATION ->
          of(AllocationRow.parser(), PlacementRows::allocation, PlacementRows::message);
      case MISSING_REPLICA ->
          of(MissingReplicaRow.parser(), PlacementRows::missingReplica, PlacementRows::message);
      case GARBAGE -> of(GarbageRow.parser(), PlacementRows::garbage, PlacementRows::message);
      case PLACEMENT_GROUP ->
          of(PlacementGroupRow.parser(), PlacementRows::placementGroup, PlacementRows::message);
      case SWEEP -> of(SweepRow.parser(), PlacementRows::sweep, PlacementRows::message);
      case INCONSISTENCY ->
          of(InconsistencyRow.parser(), PlacementRows::inconsistency, PlacementRows::message);
      case IMPORTED_PROVIDER_ACCOUNT ->
          of(ImportedProviderAccountRow.parser(), ProviderRows::imported, ProviderRows::message);
      case IDENTITY_PROVIDER ->
          of(IdentityProviderRow.parser(), ProviderRows::provider, ProviderRows::message);
      case PROVIDER_ACCOUNT ->
          of(ProviderAccountRow.parser(), ProviderRows::account, ProviderRows::message);
      case RESERVED_BYTES -> of(ReservedBytesRow.parser(), QuotaRows::reserved, QuotaRows::message);
      case QUOTA_SCAN -> of(QuotaScanRow.parser(), QuotaRows::quotaScan, QuotaRows::message);
      case DIRECTORY_QUOTA -> of(DirectoryQuotaRow.parser(), QuotaRows::quota, QuotaRows::message);
      case TIMELINE -> of(TimelineRow.parser(), RollbackRows::timeline, RollbackRows::message);
      case RECENT_REVOCATIONS ->
          of(RecentRevocationsRow.parser(), RollbackRows::recent, RollbackRows::message);
      case ROLLBACK -> of(RollbackRow.parser(), RollbackRows::rollback, RollbackRows::message);
      case PARTNER_TOKEN ->
          of(PartnerTokenRow.parser(), RollbackRows::partnerToken, RollbackRows::message);
      case SESSION -> of(SessionRow.parser(), SessionRows::session, SessionRows::message);
      case OUTCOME -> of(OutcomeRow.parser(), SessionRows::outcome, SessionRows::message);
      case SHARE_INDEX -> of(ShareIndexRow.parser(), SharingRows::row, IndexRows::message);
      case STAGED -> of(StagedInodeRow.parser(), StagedRows::staged, StagedRows::message);
      case PACK -> of(PackRow.parser(), StoreRows::pack, StoreRows::message);
      case EXTERNAL_STORE -> of(ExternalStoreRow.parser(), StoreRows::store, StoreRows::message);
      case SYNC_JOB -> of(SyncJobRow.parser(), SyncJobRows::job, SyncJobRows::message);
      case TOKEN -> of(TokenRow.parser(), TokenRows::token, TokenRows::message);
      case CREDENTIAL -> of(CredentialRow.parser(), TokenRows::credential, TokenRows::message);
      case REVOKED_CREDENTIAL ->
          of(RevokedCredentialRow.parser(), TokenRows::revoked, TokenRows::message);
      case REVOCATION_HISTORY ->
          of(RevocationHistoryRow.parser(), TokenRows::history, TokenRows::message);
      case ISSUED_CREDENTIAL ->
          of(IssuedCredentialRow.parser(), TokenRows::issued, TokenRows::message);
      case USER -> of(UserRow.parser(), UserRows::user, UserRows::message);
      case USER_GROUP -> of(UserGroupRow.parser(), UserRows::userGroup, UserRows::message);
      case WITHDRAWAL ->
          of(WithdrawalRow.parser(), WithdrawalRows::withdrawal, WithdrawalRows::message);
      case WITHDRAWAL_INDEX ->
          of(WithdrawalIndexRow.parser(), WithdrawalRows::index, WithdrawalRows::message);
      case WITHDRAWAL_MARK ->
          of(WithdrawalMarkRow.parser(), WithdrawalRows::mark, WithdrawalRows::message);
      case WRITE_DELEGATIONS ->
          of(
              WriteDelegationsRow.parser(),
              WriteDelegationRows::delegations,
              WriteDelegationRows::message);
      case USED_INODES ->
          of(UsedInodesRow.parser(), WriteDelegationRows::usedInodes, WriteDelegationRows::message);
      case TOMBSTONE ->
          of(
              InodeRow.parser(),
              it -> new Tombstone(FileRows.inode(it)),
              it -> FileRows.message(it.last()));
      case MAP_VERSION ->
          of(
              MapVersionRow.parser(),
              it -> new MapVersion(it.getVersion()),
              it -> MapVersionRow.newBuilder().setVersion(it.version()).build());
    };
  }
}
