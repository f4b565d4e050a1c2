package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.MentionScan;
import io.skerry.metadata.model.account.MentionedId;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.RevocationHistory;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryIndex;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.Handovers;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.QuotaScan;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.model.rollback.PartnerToken;
import io.skerry.metadata.model.rollback.RecentRevocations;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.rollback.Timeline;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.ReservedBytes;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalIndex;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.proto.stored.AclEntryRow;
import io.skerry.proto.stored.AclRow;
import io.skerry.proto.stored.AllocationRow;
import io.skerry.proto.stored.ClusterRow;
import io.skerry.proto.stored.CounterRow;
import io.skerry.proto.stored.DentryRow;
import io.skerry.proto.stored.DetachedInodeRow;
import io.skerry.proto.stored.ExtendedAttributeRow;
import io.skerry.proto.stored.ExtentRow;
import io.skerry.proto.stored.GarbageRow;
import io.skerry.proto.stored.IdRangeRow;
import io.skerry.proto.stored.InconsistencyRow;
import io.skerry.proto.stored.InodeRow;
import io.skerry.proto.stored.JobPauseRow;
import io.skerry.proto.stored.MapVersionRow;
import io.skerry.proto.stored.MetadataGroupRow;
import io.skerry.proto.stored.MissingReplicaRow;
import io.skerry.proto.stored.NodeRow;
import io.skerry.proto.stored.OutcomeRow;
import io.skerry.proto.stored.PeerRow;
import io.skerry.proto.stored.PlacementGroupRow;
import io.skerry.proto.stored.SecretRow;
import io.skerry.proto.stored.SessionRow;
import io.skerry.proto.stored.SweepRow;
import io.skerry.proto.stored.UserGroupRow;
import io.skerry.proto.stored.UserRow;
import io.skerry.proto.types.ChunkId;

/// Converts rows to protobuf messages. The inverse of {@link RowDecoder}.
final class RowEncoder {
  private RowEncoder() {}

  static MessageLite message(Row row) {
    return switch (row.key().table()) {
      case CREDENTIAL -> TokenRows.message((Credential) row);
      case ACL -> acl((Acl) row);
      case ALLOCATION -> allocation((Allocation) row);
      case BACKUP -> BackupRows.message((Backup) row);
      case BACKUP_PINS -> BackupRows.message((BackupPins) row);
      case CHUNK -> ChunkRows.message((Chunk) row);
      case CLUSTER -> cluster((ClusterIdentity) row);
      case COUNTER -> counter((Counter) row);
      case MISSING_REPLICA -> missingReplica((MissingReplica) row);
      case INCONSISTENCY -> inconsistency((Inconsistency) row);
      case DENTRY -> dentry((Dentry) row);
      case DETACHED -> detached((DetachedInode) row);
      case EXTENDED_ATTRIBUTE -> extendedAttribute((ExtendedAttribute) row);
      case EXTENT -> extent((Extent) row);
      case FEED_TIMELINE -> FeedRows.message((FeedTimeline) row);
      case FEED -> FeedRows.message((FeedBatch) row);
      case FILE_KEY -> KeyRows.message((FileKey) row);
      case RELOCATION -> ChunkRows.message((Relocation) row);
      case REENCRYPTION -> KeyRows.message((Reencryption) row);
      case PENDING_REENCRYPTION -> KeyRows.message((PendingReencryption) row);
      case RETIRED_KEY -> KeyRows.message((RetiredKey) row);
      case COMPACTION_CANDIDATE -> ChunkRows.message((CompactionCandidate) row);
      case PLACED_CHUNK,
          PLACEMENT_GROUP_TOTAL,
          PENDING_DELETION,
          MEMBER_BACKLOG,
          ERASURE_INDEX,
          TIER_INDEX,
          TIER_TOTAL,
          PACKED_CHUNK,
          PACK_USAGE,
          SHARE_INDEX ->
          IndexRows.message((DerivedRow) row);
      case GARBAGE -> garbage((Garbage) row);
      case PACK -> StoreRows.message((Pack) row);
      case EXTERNAL_STORE -> StoreRows.message((ExternalStore) row);
      case RETAINED_CHUNK -> BackupRows.message((RetainedChunk) row);
      case INLINE_BYTES -> ChunkRows.message((InlineBytes) row);
      case INODE -> inode((Inode) row);
      case LINK_NAME -> FeedRows.message((LinkName) row);
      case LOCK -> LockRows.message((Lock) row);
      case WRITE_DELEGATIONS -> WriteDelegationRows.message((WriteDelegations) row);
      case USED_INODES -> WriteDelegationRows.message((UsedInodes) row);
      case LOCK_FENCE -> LockRows.message((LockFence) row);
      case MAP_VERSION ->
          MapVersionRow.newBuilder().setVersion(((MapVersion) row).version()).build();
      case MAC_ROTATION -> KeyRows.message((MacRotation) row);
      case MASTER_KEY -> KeyRows.message((ActiveMasterKey) row);
      case DELETED_NAMESPACE -> DeletionRows.encode((DeletedNamespace) row);
      case LINKED_ACCOUNT -> AccountRows.encode((LinkedAccount) row);
      case ACCESS_EXCHANGE -> AccountRows.encode((AccessExchange) row);
      case DELETED_ACCOUNT -> DeletionRows.encode((DeletedAccount) row);
      case NAMESPACE -> NamespaceRows.encode((Namespace) row);
      case NODE -> node((Node) row);
      case OUTCOME -> outcome((OutcomeRecord) row);
      case PEER -> peer((Peer) row);
      case PLACEMENT_GROUP -> placementGroup((PlacementGroup) row);
      case REVOKED_CREDENTIAL -> TokenRows.message((RevokedCredential) row);
      case SECRET -> secret((Secret) row);
      case SESSION -> session((Session) row);
      case SWEEP -> sweep((Sweep) row);
      case TOKEN -> TokenRows.message((Token) row);
      case MENTIONED_ID -> OwnerRows.message((MentionedId) row);
      case MENTION_SCAN -> OwnerRows.message((MentionScan) row);
      case BUCKET_NAME -> OwnerRows.message((BucketName) row);
      case RESERVED_BYTES -> QuotaRows.message((ReservedBytes) row);
      case QUOTA_SCAN -> QuotaRows.message((QuotaScan) row);
      case DIRECTORY_QUOTA -> QuotaRows.message((DirectoryQuota) row);
      case METADATA_GROUP -> metadataGroup((MetadataGroup) row);
      case MIRROR -> MirrorRows.message((Mirror) row);
      case MIRROR_PARTNER -> PartnerRows.message((MirrorPartner) row);
      case HANDOVERS -> PartnerRows.message((Handovers) row);
      case SITE_NAME -> PartnerRows.message((SiteName) row);
      case REVOCATION_HISTORY -> TokenRows.message((RevocationHistory) row);
      case IMPORTED_PROVIDER_ACCOUNT -> ProviderRows.message((ImportedProviderAccount) row);
      case IDENTITY_PROVIDER -> ProviderRows.message((IdentityProvider) row);
      case PROVIDER_ACCOUNT -> ProviderRows.message((ProviderAccount) row);
      case ACTIVITY -> ActivityRows.message((Activity) row);
      case SYNC_JOB -> SyncJobRows.message((SyncJob) row);
      case ISSUED_CREDENTIAL -> TokenRows.message((IssuedCredential) row);
      case TIMELINE -> RollbackRows.message((Timeline) row);
      case RECENT_REVOCATIONS -> RollbackRows.message((RecentRevocations) row);
      case ROLLBACK -> RollbackRows.message((Rollback) row);
      case PARTNER_TOKEN -> RollbackRows.message((PartnerToken) row);
      case WITHDRAWAL -> WithdrawalRows.message((Withdrawal) row);
      case WITHDRAWAL_INDEX -> WithdrawalRows.message((WithdrawalIndex) row);
      case WITHDRAWAL_MARK -> WithdrawalRows.message((WithdrawalMark) row);
      case JOB_PAUSE -> jobPause((JobPause) row);
      case MULTIPART_UPLOAD -> ObjectRows.message((MultipartUpload) row);
      case UPLOAD_PART -> ObjectRows.message((UploadPart) row);
      case DELETE_MARKER -> ObjectRows.message((DeleteMarker) row);
      case STAGED -> StagedRows.message((StagedInode) row);
      case TRASH -> FeedRows.message((TrashedInode) row);
      case SNAPSHOT -> HistoryRows.message((Snapshot) row);
      case FILE_VERSION -> HistoryRows.message((FileVersion) row);
      case DELETED_DIRECTORY -> HistoryRows.message((DeletedDirectory) row);
      case DELETED_DENTRY -> HistoryRows.message((DeletedDentry) row);
      case RESTORE_POINT_INDEX -> HistoryRows.message((RestorePointIndex) row);
      case DELETED_RESTORE_POINT -> HistoryRows.message((DeletedRestorePoint) row);
      case HISTORY -> HistoryRows.message((HistoryRow) row);
      case HISTORY_INDEX -> HistoryRows.message((HistoryIndex) row);
      case SUCCESSOR -> HistoryRows.message((Successor) row);
      case TOMBSTONE -> inode(((Tombstone) row).last());
      case USER -> user((User) row);
      case USER_GROUP -> userGroup((UserGroup) row);
    };
  }

  private static MessageLite acl(Acl r) {
    return AclRow.newBuilder()
        .setNamespace(r.namespace())
        .setId(r.id())
        .setReferenceCount(r.refCount())
        .addAllEntries(r.entries().stream().map(RowEncoder::aclEntry).toList())
        .build();
  }

  static AclEntryRow aclEntry(Acl.Entry entry) {
    return AclEntryRow.newBuilder()
        .setTag(entry.tag().number())
        .setId(entry.id())
        .setPermissions(entry.permissions())
        .build();
  }

  private static MessageLite extendedAttribute(ExtendedAttribute r) {
    return ExtendedAttributeRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setName(r.name())
        .setValue(bytes(r.value()))
        .build();
  }

  private static MessageLite allocation(Allocation r) {
    return AllocationRow.newBuilder()
        .setSession(r.session())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setPg(r.pg())
        .setEpoch(r.epoch())
        .setNamespace(r.namespace())
        .setWriteQuorum(r.writeQuorum())
        .setWriteSites(r.writeSites())
        .setReservedBytes(r.reservation().bytes())
        .setReservedGrowth(r.reservation().growth())
        .addAllReservedScopes(r.reservation().scopes())
        .build();
  }

  private static MessageLite cluster(ClusterIdentity r) {
    return ClusterRow.newBuilder()
        .setId(r.cluster())
        .setIncarnation(r.incarnation())
        .setFormatLevel(r.formatLevel())
        .setDataGroups(r.dataGroups())
        .setOrphanPolicy(r.orphanPolicy().number())
        .build();
  }

  private static MessageLite counter(Counter r) {
    return CounterRow.newBuilder()
        .setCounter(r.kind().number())
        .setScope(r.scope())
        .setLast(r.value())
        .build();
  }

  private static MessageLite missingReplica(MissingReplica r) {
    return MissingReplicaRow.newBuilder()
        .setPg(r.pg())
        .setNode(r.node())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setReplace(r.replace())
        .addAllRejectedSources(r.rejectedSources())
        .setGeneration(r.generation())
        .build();
  }

  private static MessageLite inconsistency(Inconsistency r) {
    return InconsistencyRow.newBuilder()
        .setPg(r.pg())
        .setNode(r.node())
        .setSinceMillis(r.sinceMillis())
        .setDiffers(r.differs())
        .setRetained(r.quarantined())
        .setFullScans(r.searches())
        .build();
  }

  private static MessageLite dentry(Dentry r) {
    return DentryRow.newBuilder()
        .setNamespace(r.namespace())
        .setParent(r.parent().value())
        .setName(r.name().value())
        .setChild(r.child().value())
        .setType(r.type().number())
        .build();
  }

  private static MessageLite detached(DetachedInode r) {
    return DetachedInodeRow.newBuilder()
        .setSequence(r.sequence())
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .build();
  }

  private static MessageLite extent(Extent r) {
    return ExtentRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setOffset(r.offset())
        .setChunkHigh(r.chunk().high())
        .setChunkLow(r.chunk().low())
        .setChunkOffset(r.chunkOffset())
        .setLength(r.length())
        .build();
  }

  private static MessageLite garbage(Garbage r) {
    return GarbageRow.newBuilder()
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setPg(r.pg())
        .setNotBeforeMillis(r.notBeforeMillis())
        .addAllNodes(r.nodes())
        .build();
  }

  private static MessageLite inode(Inode r) {
    InodeRow.Builder row = InodeRow.newBuilder();
    if (!r.object().equals(ObjectAttributes.NONE)) {
      row.setObject(ObjectRows.message(r.object()));
    }
    if (!r.sharing().equals(Sharing.NONE)) {
      row.setSharing(SharingRows.message(r.sharing()));
    }
    return row.setNamespace(r.namespace())
        .setId(r.id().value())
        .setType(r.type().number())
        .setMode(r.ownership().mode())
        .setModeOrigin(r.ownership().origin().number())
        .setUid(r.ownership().uid())
        .setGid(r.ownership().gid())
        .setSize(r.size())
        .setLinks(r.links())
        .setAtimeNanos(r.times().atimeNanos())
        .setMtimeNanos(r.times().mtimeNanos())
        .setCtimeNanos(r.times().ctimeNanos())
        .setVersion(r.version())
        .setParent(r.parent())
        .setLinkTarget(r.linkTarget())
        .setKey(r.fileKey())
        .setChildren(r.children())
        .setDevice(r.extras().device())
        .setAcl(r.extras().acl())
        .setDefaultAcl(r.extras().defaultAcl())
        .setAttributeBytes(r.extras().attributeBytes())
        .setName(r.extras().name())
        .setTrashWatermark(r.extras().trashWatermark())
        .setQuota(r.extras().quota())
        .setLimitBytes(r.extras().limits().bytes())
        .setLimitInodes(r.extras().limits().inodes())
        .setLayoutVersion(r.extras().layout())
        .setKeyExposed(r.extras().keyExposed())
        .setMovedByOther(r.extras().movedByOther())
        .setAppends(r.extras().appends().span())
        .setVersionBeforeGap(r.extras().appends().beforeGap())
        .setVersionAfterGap(r.extras().appends().afterGap())
        .setHoleBytes(r.extras().holeBytes())
        .setWriterUid(r.extras().lastWrite().uid())
        .setWrittenNanos(r.extras().lastWrite().nanos())
        .setWriterSession(r.extras().lastWrite().session())
        .build();
  }

  private static MessageLite node(Node r) {
    return NodeRow.newBuilder()
        .setId(r.id())
        .setName(r.name())
        .setRole(r.role().number())
        .setSite(r.location().site())
        .setRack(r.location().rack())
        .setAddress(r.address())
        .setUp(r.up())
        .setCapacityBytes(r.space().capacityBytes())
        .setFreeBytes(r.space().freeBytes())
        .setCacheBytes(r.space().cacheBytes())
        .setAdminState(r.adminState().number())
        .setMaintenanceUntilMillis(r.maintenanceUntilMillis())
        .setRevokedAtMillis(r.revokedAtMillis())
        .build();
  }

  private static MessageLite outcome(OutcomeRecord r) {
    OutcomeRow.Builder row =
        OutcomeRow.newBuilder()
            .setSession(r.session())
            .setNumber(r.number())
            .setError(r.error())
            .setMessage(r.message())
            .addAllStepErrors(r.stepErrors())
            .addAllIds(r.ids());
    for (ChunkId chunk : r.chunks()) {
      row.addChunks(chunk.high()).addChunks(chunk.low());
    }
    return row.build();
  }

  private static MessageLite placementGroup(PlacementGroup r) {
    PlacementGroupRow.Builder row =
        PlacementGroupRow.newBuilder().setId(r.id()).setEpoch(r.epoch()).setReplicas(r.replicas());
    row.setStripe(r.stripe()).setClosed(r.closed()).addAllSites(r.sites().replicaSites());
    r.stripeConstraint()
        .ifPresent(constraint ->
            row.addAllStripeSites(constraint.sites().replicaSites())
                .setStripeDataShards(constraint.scheme().data())
                .setStripeParityShards(constraint.scheme().parity()));
    for (PlacementGroup.Member member : r.members()) {
      row.addNodes(member.node()).addStates(member.state().number()).addStateEpochs(member.since());
    }
    return row.build();
  }

  private static MessageLite secret(Secret r) {
    return SecretRow.newBuilder()
        .setKind(r.kind().number())
        .setVersion(r.version())
        .setWrapped(bytes(r.wrapped()))
        .build();
  }

  private static MessageLite session(Session r) {
    return SessionRow.newBuilder()
        .setId(r.id())
        .setPrincipal(r.principal())
        .setAcknowledgedBelow(r.acknowledgedBelow())
        .setOpenedAtMillis(r.openedAtMillis())
        .setDelegations(r.delegations())
        .setLocks(r.locks())
        .addAllBlockedPgs(r.blockedGroups())
        .setFencedThrough(r.fencedThrough())
        .setClient(r.client())
        .build();
  }

  private static MessageLite sweep(Sweep r) {
    return SweepRow.newBuilder()
        .setPg(r.pg())
        .setNode(r.node())
        .setStateEpoch(r.since())
        .setCursorHigh(r.cursor().high())
        .setCursorLow(r.cursor().low())
        .setScanned(r.scanned())
        .setNeedsRescan(r.needsRetry())
        .setDone(r.done())
        .build();
  }

  private static MessageLite peer(Peer r) {
    return PeerRow.newBuilder()
        .setName(r.name())
        .setSite(r.location().site())
        .setRack(r.location().rack())
        .setAddress(r.address())
        .setJoinAddress(r.joinAddress())
        .setTieBreaker(r.tieBreaker())
        .setState(r.state().number())
        .build();
  }

  private static ByteString bytes(byte[] value) {
    return UnsafeByteOperations.unsafeWrap(value);
  }

  private static MessageLite metadataGroup(MetadataGroup r) {
    return MetadataGroupRow.newBuilder()
        .setNumber(r.number())
        .addAllInitialVoters(r.initialVoters())
        .addAllVoters(r.voters())
        .build();
  }

  private static MessageLite jobPause(JobPause r) {
    return JobPauseRow.newBuilder()
        .setJob(r.job().number())
        .setUntilMillis(r.untilMillis())
        .build();
  }

  private static MessageLite userGroup(UserGroup r) {
    return UserGroupRow.newBuilder().setName(r.name()).setGid(r.gid()).build();
  }

  private static MessageLite user(User r) {
    return UserRow.newBuilder()
        .setName(r.name())
        .setUid(r.uid())
        .setGid(r.gid())
        .addAllGroups(r.groups())
        .setRevokedAtMillis(r.revokedAtMillis())
        .setLinkDeleted(r.linkDeleted())
        .setLaterNamespacesFrom(r.laterNamespacesFrom())
        .addAllImpersonationRanges(r.impersonatedUids().stream().map(RowEncoder::range).toList())
        .build();
  }

  private static IdRangeRow range(IdRange range) {
    return IdRangeRow.newBuilder().setFirst(range.first()).setLast(range.last()).build();
  }
}
