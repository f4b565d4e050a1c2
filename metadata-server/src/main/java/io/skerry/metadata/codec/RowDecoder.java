package io.skerry.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Appends;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.Session;
import io.skerry.proto.stored.AccessExchangeRow;
import io.skerry.proto.stored.AclEntryRow;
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
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts protobuf messages to rows. The inverse of {@link RowEncoder}.
final class RowDecoder {
  private RowDecoder() {}

  /// @throws IllegalArgumentException if a field has an invalid value
  static Row row(Table table, ByteBuffer body) throws InvalidProtocolBufferException {
    return switch (table) {
      case INODE -> inode(InodeRow.parseFrom(body));
      case DENTRY -> dentry(DentryRow.parseFrom(body));
      case EXTENT -> extent(ExtentRow.parseFrom(body));
      case CHUNK -> ChunkRows.chunk(ChunkRow.parseFrom(body));
      case ALLOCATION -> allocation(AllocationRow.parseFrom(body));
      case MISSING_REPLICA -> missingReplica(MissingReplicaRow.parseFrom(body));
      case PLACED_CHUNK -> IndexRows.row(PlacedChunkRow.parseFrom(body));
      case PLACEMENT_GROUP_TOTAL -> IndexRows.row(PlacementGroupTotalRow.parseFrom(body));
      case PENDING_DELETION -> IndexRows.row(PendingDeletionRow.parseFrom(body));
      case MEMBER_BACKLOG -> IndexRows.row(MemberBacklogRow.parseFrom(body));
      case ERASURE_INDEX -> IndexRows.row(ErasureIndexRow.parseFrom(body));
      case TIER_INDEX -> IndexRows.row(TierIndexRow.parseFrom(body));
      case TIER_TOTAL -> IndexRows.row(TierTotalRow.parseFrom(body));
      case PACKED_CHUNK -> IndexRows.row(PackedChunkRow.parseFrom(body));
      case SHARE_INDEX -> SharingRows.row(ShareIndexRow.parseFrom(body));
      case PACK_USAGE -> IndexRows.row(PackUsageRow.parseFrom(body));
      case PACK -> StoreRows.pack(PackRow.parseFrom(body));
      case EXTERNAL_STORE -> StoreRows.store(ExternalStoreRow.parseFrom(body));
      case GARBAGE -> garbage(GarbageRow.parseFrom(body));
      case RELOCATION -> ChunkRows.relocation(RelocationRow.parseFrom(body));
      case REENCRYPTION -> KeyRows.reencryption(ReencryptionRow.parseFrom(body));
      case PENDING_REENCRYPTION ->
          KeyRows.pendingReencryption(PendingReencryptionRow.parseFrom(body));
      case FILE_KEY -> KeyRows.fileKey(FileKeyRow.parseFrom(body));
      case SESSION -> session(SessionRow.parseFrom(body));
      case OUTCOME -> outcome(OutcomeRow.parseFrom(body));
      case DETACHED -> detached(DetachedInodeRow.parseFrom(body));
      case COUNTER -> counter(CounterRow.parseFrom(body));
      case CLUSTER -> cluster(ClusterRow.parseFrom(body));
      case DELETED_NAMESPACE -> DeletionRows.decode(DeletedNamespaceRow.parseFrom(body));
      case LINKED_ACCOUNT -> AccountRows.decode(LinkedAccountRow.parseFrom(body));
      case ACCESS_EXCHANGE -> AccountRows.decode(AccessExchangeRow.parseFrom(body));
      case DELETED_ACCOUNT -> DeletionRows.decode(DeletedAccountRow.parseFrom(body));
      case NAMESPACE -> NamespaceRows.decode(NamespaceRow.parseFrom(body));
      case NODE -> node(NodeRow.parseFrom(body));
      case PLACEMENT_GROUP -> placementGroup(PlacementGroupRow.parseFrom(body));
      case USER -> user(UserRow.parseFrom(body));
      case USER_GROUP -> userGroup(UserGroupRow.parseFrom(body));
      case TOKEN -> token(TokenRow.parseFrom(body));
      case SECRET -> secret(SecretRow.parseFrom(body));
      case EXTENDED_ATTRIBUTE -> extendedAttribute(ExtendedAttributeRow.parseFrom(body));
      case ACL -> acl(AclRow.parseFrom(body));
      case SWEEP -> sweep(SweepRow.parseFrom(body));
      case INCONSISTENCY -> inconsistency(InconsistencyRow.parseFrom(body));
      case PEER -> peer(PeerRow.parseFrom(body));
      case INLINE_BYTES -> ChunkRows.inlineBytes(InlineBytesRow.parseFrom(body));
      case LOCK -> LockRows.lock(LockRow.parseFrom(body));
      case WRITE_DELEGATIONS ->
          WriteDelegationRows.delegations(WriteDelegationsRow.parseFrom(body));
      case USED_INODES -> WriteDelegationRows.usedInodes(UsedInodesRow.parseFrom(body));
      case LOCK_FENCE -> LockRows.fence(LockFenceRow.parseFrom(body));
      case CREDENTIAL -> credential(CredentialRow.parseFrom(body));
      case REVOKED_CREDENTIAL -> TokenRows.revoked(RevokedCredentialRow.parseFrom(body));
      case LINK_NAME -> FeedRows.linkName(LinkNameRow.parseFrom(body));
      case FEED_TIMELINE -> FeedRows.timeline(FeedTimelineRow.parseFrom(body));
      case FEED -> FeedRows.batch(FeedBatchRow.parseFrom(body));
      case MENTIONED_ID -> OwnerRows.mentionedId(MentionedIdRow.parseFrom(body));
      case MENTION_SCAN -> OwnerRows.mentionScan(MentionScanRow.parseFrom(body));
      case BUCKET_NAME -> OwnerRows.bucketName(BucketNameRow.parseFrom(body));
      case RESERVED_BYTES -> QuotaRows.reserved(ReservedBytesRow.parseFrom(body));
      case QUOTA_SCAN -> QuotaRows.quotaScan(QuotaScanRow.parseFrom(body));
      case DIRECTORY_QUOTA -> QuotaRows.quota(DirectoryQuotaRow.parseFrom(body));
      case METADATA_GROUP -> metadataGroup(MetadataGroupRow.parseFrom(body));
      case MIRROR -> MirrorRows.link(MirrorRow.parseFrom(body));
      case MIRROR_PARTNER -> PartnerRows.partner(MirrorPartnerRow.parseFrom(body));
      case HANDOVERS -> PartnerRows.handovers(HandoversRow.parseFrom(body));
      case SITE_NAME -> new SiteName(SiteNameRow.parseFrom(body).getName());
      case REVOCATION_HISTORY -> TokenRows.history(RevocationHistoryRow.parseFrom(body));
      case IMPORTED_PROVIDER_ACCOUNT ->
          ProviderRows.imported(ImportedProviderAccountRow.parseFrom(body));
      case IDENTITY_PROVIDER -> ProviderRows.provider(IdentityProviderRow.parseFrom(body));
      case PROVIDER_ACCOUNT -> ProviderRows.account(ProviderAccountRow.parseFrom(body));
      case ACTIVITY -> ActivityRows.activity(ActivityRow.parseFrom(body));
      case SYNC_JOB -> SyncJobRows.job(SyncJobRow.parseFrom(body));
      case ISSUED_CREDENTIAL -> TokenRows.issued(IssuedCredentialRow.parseFrom(body));
      case TIMELINE -> RollbackRows.timeline(TimelineRow.parseFrom(body));
      case RECENT_REVOCATIONS -> RollbackRows.recent(RecentRevocationsRow.parseFrom(body));
      case ROLLBACK -> RollbackRows.rollback(RollbackRow.parseFrom(body));
      case PARTNER_TOKEN -> RollbackRows.partnerToken(PartnerTokenRow.parseFrom(body));
      case WITHDRAWAL -> WithdrawalRows.withdrawal(WithdrawalRow.parseFrom(body));
      case WITHDRAWAL_INDEX -> WithdrawalRows.index(WithdrawalIndexRow.parseFrom(body));
      case WITHDRAWAL_MARK -> WithdrawalRows.mark(WithdrawalMarkRow.parseFrom(body));
      case JOB_PAUSE -> jobPause(JobPauseRow.parseFrom(body));
      case COMPACTION_CANDIDATE ->
          ChunkRows.compactionCandidate(CompactionCandidateRow.parseFrom(body));
      case MULTIPART_UPLOAD -> ObjectRows.upload(MultipartUploadRow.parseFrom(body));
      case UPLOAD_PART -> ObjectRows.part(UploadPartRow.parseFrom(body));
      case DELETE_MARKER -> ObjectRows.marker(DeleteMarkerRow.parseFrom(body));
      case STAGED -> StagedRows.staged(StagedInodeRow.parseFrom(body));
      case TRASH -> FeedRows.trashed(TrashedInodeRow.parseFrom(body));
      case RETIRED_KEY -> KeyRows.retiredKey(RetiredKeyRow.parseFrom(body));
      case MAC_ROTATION -> KeyRows.macRotation(MacRotationRow.parseFrom(body));
      case MASTER_KEY -> KeyRows.masterKey(ActiveMasterKeyRow.parseFrom(body));
      case BACKUP -> BackupRows.backup(BackupRow.parseFrom(body));
      case BACKUP_PINS -> BackupRows.pins(BackupPinsRow.parseFrom(body));
      case RETAINED_CHUNK -> BackupRows.retainedChunk(RetainedChunkRow.parseFrom(body));
      case SNAPSHOT -> HistoryRows.snapshot(SnapshotRow.parseFrom(body));
      case FILE_VERSION -> HistoryRows.version(FileVersionRow.parseFrom(body));
      case DELETED_DIRECTORY -> HistoryRows.directory(DeletedDirectoryRow.parseFrom(body));
      case DELETED_DENTRY -> HistoryRows.dentry(DeletedDentryRow.parseFrom(body));
      case RESTORE_POINT_INDEX -> HistoryRows.index(RestorePointIndexRow.parseFrom(body));
      case DELETED_RESTORE_POINT -> HistoryRows.deleted(DeletedRestorePointRow.parseFrom(body));
      case HISTORY -> HistoryRows.history(HistoryEntryRow.parseFrom(body));
      case HISTORY_INDEX -> HistoryRows.index(HistoryEntryRow.parseFrom(body));
      case SUCCESSOR -> HistoryRows.successor(SuccessorRow.parseFrom(body));
      case TOMBSTONE -> new Tombstone(inode(InodeRow.parseFrom(body)));
      case MAP_VERSION -> new MapVersion(MapVersionRow.parseFrom(body).getVersion());
    };
  }

  private static Row extendedAttribute(ExtendedAttributeRow r) {
    return new ExtendedAttribute(
        r.getNamespace(), new InodeId(r.getInode()), r.getName(), r.getValue().toByteArray());
  }

  private static Row acl(AclRow r) {
    List<Acl.Entry> entries = r.getEntriesList().stream().map(RowDecoder::aclEntry).toList();
    return new Acl(r.getNamespace(), r.getId(), r.getReferenceCount(), entries);
  }

  static Acl.Entry aclEntry(AclEntryRow entry) {
    return new Acl.Entry(Acl.Tag.ofNumber(entry.getTag()), entry.getId(), entry.getPermissions());
  }

  static Inode inode(InodeRow r) {
    return new Inode(
        r.getNamespace(),
        new InodeId(r.getId()),
        FileType.ofNumber(r.getType()),
        new Inode.Ownership(
            r.getUid(), r.getGid(), r.getMode(), ModeOrigin.ofNumber(r.getModeOrigin())),
        new Inode.Times(r.getAtimeNanos(), r.getMtimeNanos(), r.getCtimeNanos()),
        r.getSize(),
        r.getLinks(),
        r.getVersion(),
        r.getParent(),
        r.getLinkTarget(),
        r.getKey(),
        r.getChildren(),
        new InodeExtras(
            r.getDevice(),
            r.getAcl(),
            r.getDefaultAcl(),
            r.getAttributeBytes(),
            r.getName(),
            r.getTrashWatermark(),
            r.getQuota(),
            r.getLayoutVersion(),
            r.getKeyExposed(),
            new Appends(r.getAppends(), r.getVersionBeforeGap(), r.getVersionAfterGap()),
            r.getHoleBytes(),
            r.getWrittenNanos() == 0
                ? LastWrite.UNKNOWN
                : new LastWrite(r.getWriterUid(), r.getWrittenNanos(), r.getWriterSession()),
            r.hasObject() ? ObjectRows.attributes(r.getObject()) : ObjectAttributes.NONE,
            r.getLimitBytes() == 0 && r.getLimitInodes() == 0
                ? InodeExtras.Limits.NONE
                : new InodeExtras.Limits(r.getLimitBytes(), r.getLimitInodes()),
            r.hasSharing() ? SharingRows.sharing(r.getSharing()) : Sharing.NONE,
            r.getMovedByOther()));
  }

  private static Row dentry(DentryRow r) {
    return new Dentry(
        r.getNamespace(),
        new InodeId(r.getParent()),
        new Name(r.getName()),
        new InodeId(r.getChild()),
        FileType.ofNumber(r.getType()));
  }

  private static Row extent(ExtentRow r) {
    return new Extent(
        r.getNamespace(),
        new InodeId(r.getInode()),
        r.getOffset(),
        new ChunkId(r.getChunkHigh(), r.getChunkLow()),
        r.getChunkOffset(),
        r.getLength());
  }

  private static Row allocation(AllocationRow r) {
    return new Allocation(
        r.getSession(),
        new ChunkId(r.getHigh(), r.getLow()),
        r.getNamespace(),
        r.getPg(),
        r.getEpoch(),
        r.getWriteQuorum(),
        r.getWriteSites(),
        new Allocation.Reservation(
            r.getReservedBytes(), r.getReservedGrowth(), r.getReservedScopesList()));
  }

  private static Row missingReplica(MissingReplicaRow r) {
    ChunkId chunk = new ChunkId(r.getHigh(), r.getLow());
    return new MissingReplica(
        r.getNode(),
        r.getPg(),
        chunk,
        r.getReplace(),
        r.getGeneration(),
        r.getRejectedSourcesList());
  }

  private static Row inconsistency(InconsistencyRow r) {
    return new Inconsistency(
        r.getPg(),
        r.getNode(),
        r.getSinceMillis(),
        r.getDiffers(),
        r.getRetained(),
        r.getFullScans());
  }

  private static Row garbage(GarbageRow r) {
    return new Garbage(
        new ChunkId(r.getHigh(), r.getLow()), r.getPg(), r.getNotBeforeMillis(), r.getNodesList());
  }

  private static Row session(SessionRow r) {
    return new Session(
        r.getId(),
        r.getPrincipal(),
        r.getAcknowledgedBelow(),
        r.getOpenedAtMillis(),
        r.getDelegations(),
        r.getLocks(),
        r.getBlockedPgsList(),
        r.getFencedThrough(),
        r.getClient());
  }

  private static Row outcome(OutcomeRow r) {
    if (r.getChunksCount() % 2 != 0) {
      throw new IllegalArgumentException(
          r.getChunksCount() + " is an odd number of chunk ID halves");
    }
    List<ChunkId> chunks = new ArrayList<>(r.getChunksCount() / 2);
    for (int i = 0; i < r.getChunksCount(); i += 2) {
      chunks.add(new ChunkId(r.getChunks(i), r.getChunks(i + 1)));
    }
    return new OutcomeRecord(
        r.getSession(),
        r.getNumber(),
        r.getError(),
        r.getMessage(),
        r.getIdsList(),
        chunks,
        r.getStepErrorsList());
  }

  private static Row detached(DetachedInodeRow r) {
    return new DetachedInode(r.getSequence(), r.getNamespace(), new InodeId(r.getInode()));
  }

  private static Row counter(CounterRow r) {
    return new Counter(Counter.Kind.ofNumber(r.getCounter()), r.getScope(), r.getLast());
  }

  private static Row cluster(ClusterRow r) {
    return new ClusterIdentity(
        r.getId(),
        r.getIncarnation(),
        r.getFormatLevel(),
        r.getDataGroups(),
        ClusterIdentity.OrphanPolicy.ofNumber(r.getOrphanPolicy()));
  }

  private static Row node(NodeRow r) {
    return new Node(
        r.getId(),
        r.getName(),
        role(r.getRole()),
        new Node.Location(r.getSite(), r.getRack()),
        r.getAddress(),
        r.getUp(),
        new Node.Space(r.getCapacityBytes(), r.getFreeBytes(), r.getCacheBytes()),
        Node.AdminState.ofNumber(r.getAdminState()),
        r.getMaintenanceUntilMillis(),
        r.getRevokedAtMillis());
  }

  private static Row placementGroup(PlacementGroupRow r) {
    if (r.getStatesCount() != r.getNodesCount() || r.getStateEpochsCount() != r.getNodesCount()) {
      throw new IllegalArgumentException(
          "placement group " + r.getId() + " has member lists of different lengths");
    }
    List<PlacementGroup.Member> members = new ArrayList<>(r.getNodesCount());
    for (int i = 0; i < r.getNodesCount(); i++) {
      members.add(
          new PlacementGroup.Member(
              r.getNodes(i), PlacementGroup.State.ofNumber(r.getStates(i)), r.getStateEpochs(i)));
    }
    return new PlacementGroup(
        r.getId(),
        r.getEpoch(),
        r.getReplicas(),
        members,
        r.getStripe(),
        new SiteReplicas(r.getSitesList()),
        r.getStripeSitesCount() == 0
            ? Optional.empty()
            : SiteErasureCoding.of(
                new ErasureScheme(r.getStripeDataShards(), r.getStripeParityShards()),
                new SiteReplicas(r.getStripeSitesList())),
        r.getClosed());
  }

  private static Row sweep(SweepRow r) {
    return new Sweep(
        r.getPg(),
        r.getNode(),
        r.getStateEpoch(),
        new ChunkId(r.getCursorHigh(), r.getCursorLow()),
        r.getScanned(),
        r.getNeedsRescan(),
        r.getDone());
  }

  private static Row peer(PeerRow r) {
    return new Peer(
        r.getName(),
        new Node.Location(r.getSite(), r.getRack()),
        r.getAddress(),
        r.getJoinAddress(),
        Peer.State.ofNumber(r.getState()),
        r.getTieBreaker());
  }

  private static Row userGroup(UserGroupRow r) {
    return new UserGroup(r.getName(), r.getGid());
  }

  private static Row token(TokenRow r) {
    return new Token(
        r.getHash().toByteArray(),
        role(r.getRole()),
        r.getName(),
        new Node.Location(r.getSite(), r.getRack()),
        r.getExpiresAtMillis(),
        r.getUsedBy().isEmpty()
            ? Optional.empty()
            : Optional.of(new Token.Use(r.getUsedBy().toByteArray(), r.getUsedAtMillis())),
        r.getMacVersion(),
        TokenRows.terms(r.getTerms()),
        TokenRows.grant(r));
  }

  private static Row credential(CredentialRow r) {
    return TokenRows.credential(r, role(r.getRole()));
  }

  private static Row secret(SecretRow r) {
    return new Secret(
        Secret.Kind.ofNumber(r.getKind()), r.getVersion(), r.getWrapped().toByteArray());
  }

  private static Role role(int number) {
    return Role.ofNumber(number)
        .orElseThrow(() -> new IllegalArgumentException("unknown role " + number));
  }

  private static Row metadataGroup(MetadataGroupRow r) {
    return new MetadataGroup(r.getNumber(), r.getInitialVotersList(), r.getVotersList());
  }

  private static Row jobPause(JobPauseRow r) {
    return new JobPause(Job.ofNumber(r.getJob()), r.getUntilMillis());
  }

  private static Row user(UserRow r) {
    return new User(
        r.getName(),
        r.getUid(),
        r.getGid(),
        r.getGroupsList(),
        r.getRevokedAtMillis(),
        r.getImpersonationRangesList().stream()
            .map(range -> new IdRange(range.getFirst(), range.getLast()))
            .toList(),
        r.getLinkDeleted(),
        r.getLaterNamespacesFrom());
  }
}
