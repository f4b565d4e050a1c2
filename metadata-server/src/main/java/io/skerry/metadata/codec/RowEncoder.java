package io.skerry.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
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
import io.skerry.metadata.model.FileVersion;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.HistoryIndex;
import io.skerry.metadata.model.HistoryRow;
import io.skerry.metadata.model.IdRange;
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
import io.skerry.metadata.model.RestorePointIndex;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.RevokedToken;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.Session;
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
    return switch (row) {
      case AccessToken r -> TokenRows.message(r);
      case Acl r -> acl(r);
      case Allocation r -> allocation(r);
      case Backup r -> BackupRows.message(r);
      case BackupPins r -> BackupRows.message(r);
      case Chunk r -> ChunkRows.message(r);
      case ClusterIdentity r -> cluster(r);
      case Counter r -> counter(r);
      case MissingReplica r -> missingReplica(r);
      case Inconsistency r -> inconsistency(r);
      case Dentry r -> dentry(r);
      case DetachedInode r -> detached(r);
      case ExtendedAttribute r -> extendedAttribute(r);
      case Extent r -> extent(r);
      case FeedTimeline r -> FeedRows.message(r);
      case FeedBatch r -> FeedRows.message(r);
      case FileKey r -> KeyRows.message(r);
      case Reencryption r -> KeyRows.message(r);
      case PendingReencryption r -> KeyRows.message(r);
      case RetiredKey r -> KeyRows.message(r);
      case CompactionCandidate r -> ChunkRows.message(r);
      case DerivedRow r -> IndexRows.message(r);
      case Garbage r -> garbage(r);
      case RetainedChunk r -> BackupRows.message(r);
      case InlineBytes r -> ChunkRows.message(r);
      case Inode r -> inode(r);
      case LinkName r -> FeedRows.message(r);
      case Lock r -> LockRows.message(r);
      case WriteDelegations r -> WriteDelegationRows.message(r);
      case UsedInodes r -> WriteDelegationRows.message(r);
      case LockFence r -> LockRows.message(r);
      case MapVersion r -> MapVersionRow.newBuilder().setVersion(r.version()).build();
      case MacRotation r -> KeyRows.message(r);
      case ActiveMasterKey r -> KeyRows.message(r);
      case DeletedNamespace r -> DeletionRows.encode(r);
      case DeletedAccount r -> DeletionRows.encode(r);
      case Namespace r -> NamespaceRows.encode(r);
      case Node r -> node(r);
      case OutcomeRecord r -> outcome(r);
      case Peer r -> peer(r);
      case PlacementGroup r -> placementGroup(r);
      case RevokedToken r -> TokenRows.message(r);
      case Secret r -> secret(r);
      case Session r -> session(r);
      case Sweep r -> sweep(r);
      case Token r -> TokenRows.message(r);
      case QuotaScan r -> QuotaRows.message(r);
      case DirectoryQuota r -> QuotaRows.message(r);
      case MetadataGroup r -> metadataGroup(r);
      case Mirror r -> MirrorRows.message(r);
      case SyncJob r -> SyncJobRows.message(r);
      case IssuedCredential r -> TokenRows.message(r);
      case JobPause r -> jobPause(r);
      case StagedInode r -> StagedRows.message(r);
      case TrashedInode r -> FeedRows.message(r);
      case Snapshot r -> HistoryRows.message(r);
      case FileVersion r -> HistoryRows.message(r);
      case DeletedDirectory r -> HistoryRows.message(r);
      case DeletedDentry r -> HistoryRows.message(r);
      case RestorePointIndex r -> HistoryRows.message(r);
      case DeletedRestorePoint r -> HistoryRows.message(r);
      case HistoryRow r -> HistoryRows.message(r);
      case HistoryIndex r -> HistoryRows.message(r);
      case Successor r -> HistoryRows.message(r);
      case Tombstone r -> inode(r.last());
      case User r -> user(r);
      case UserGroup r -> UserGroupRow.newBuilder().setName(r.name()).setGid(r.gid()).build();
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
    return InodeRow.newBuilder()
        .setNamespace(r.namespace())
        .setId(r.id().value())
        .setType(r.type().number())
        .setMode(r.ownership().mode())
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
        .setLayoutVersion(r.extras().layout())
        .setKeyExposed(r.extras().keyExposed())
        .setAppends(r.extras().appends())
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
        .ifPresent(
            constraint ->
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

  private static MessageLite user(User r) {
    return UserRow.newBuilder()
        .setName(r.name())
        .setUid(r.uid())
        .setGid(r.gid())
        .addAllGroups(r.groups())
        .setRevokedAtMillis(r.revokedAtMillis())
        .setLinkDeleted(r.linkDeleted())
        .addAllImpersonationRanges(r.impersonatedUids().stream().map(RowEncoder::range).toList())
        .build();
  }

  private static IdRangeRow range(IdRange range) {
    return IdRangeRow.newBuilder().setFirst(range.first()).setLast(range.last()).build();
  }
}
