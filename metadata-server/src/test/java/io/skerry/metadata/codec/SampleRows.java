package io.skerry.metadata.codec;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.AccountHistory;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialOrigin;
import io.skerry.metadata.model.account.CredentialTerms;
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
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.chunk.Tier;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.JobPause;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.MirrorGrant;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Appends;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.file.Share;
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
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.mirror.AccessExchange;
import io.skerry.metadata.model.mirror.Handovers;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorPartner;
import io.skerry.metadata.model.mirror.MirroredPolicy;
import io.skerry.metadata.model.mirror.SiteName;
import io.skerry.metadata.model.mirror.SyncJob;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.QuotaScan;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.model.object.DeleteMarker;
import io.skerry.metadata.model.object.MultipartUpload;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.model.object.UploadPart;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.PartnerToken;
import io.skerry.metadata.model.rollback.RecentRevocations;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.model.rollback.Timeline;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.model.session.LockFence;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.ReservedBytes;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.model.withdrawal.Withdrawal;
import io.skerry.metadata.model.withdrawal.WithdrawalIndex;
import io.skerry.metadata.model.withdrawal.WithdrawalMark;
import io.skerry.metadata.model.withdrawal.WithdrawalPosition;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.AccountKey;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.CiphertextDigest;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Handover;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorRecoveryPoint;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PackRange;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.VersionPolicy;
import io.skerry.proto.types.WorkloadClaims;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Sample rows of every type, with boundary values.
public final class SampleRows {
  static final ChunkId CHUNK = ChunkId.of(0xabcdef012345L, 0xfffe, -2);
  static final Inode INODE =
      new Inode(
          3,
          new InodeId(17),
          FileType.REGULAR,
          new Inode.Ownership(1000, 1001, 0640),
          new Inode.Times(-1, 1_700_000_000_000_000_001L, 1_700_000_000_000_000_002L),
          5L << 40,
          1,
          9,
          0,
          "",
          12,
          0);
  static final Extent EXTENT = new Extent(3, new InodeId(17), 1L << 33, CHUNK, 65_536, 16 << 20);
  public static final Chunk CHUNK_ROW =
      new Chunk(CHUNK, 3, 21, 2, 12, 16 << 20, 0xdeadbeef, (16 << 20) - 1);
  static final Chunk ERASURE_CODED_CHUNK =
      CHUNK_ROW.withShards(
          new Chunk.ShardSet(new ErasureScheme(4, 2), ChunkId.of(0xabcdef012345L, 1, 50), 3),
          /* keepReplicas= */ false);
  static final Chunk SHARD =
      new Chunk(
          ChunkId.of(0xabcdef012345L, 1, 51),
          3,
          24,
          1,
          0,
          4_194_560,
          7,
          1,
          1_700_000_000_123L,
          Optional.empty(),
          Optional.of(CHUNK));
  static final InlineBytes INLINE_BYTES = new InlineBytes(CHUNK, new byte[] {0, -1, 5});
  static final PlacementGroup BACKFILLING_PG =
      new PlacementGroup(
          22,
          7,
          2,
          List.of(
              new PlacementGroup.Member(4, PlacementGroup.State.FULL, 1),
              new PlacementGroup.Member(5, PlacementGroup.State.LEAVING, 6),
              new PlacementGroup.Member(6, PlacementGroup.State.BACKFILLING, 6),
              new PlacementGroup.Member(7, PlacementGroup.State.SURPLUS, 7)));
  static final Node DRAINING_NODE =
      new Node(
              5,
              "s5",
              Role.STORAGE,
              new Node.Location("a", "r1"),
              "127.0.0.1:9001",
              true,
              new Node.Space(1L << 45, 1L << 44))
          .withAdminState(Node.AdminState.DRAINING);
  static final Sweep SWEEP = new Sweep(22, 6, 6, CHUNK, 0, true, false);
  static final Peer PEER =
      new Peer(
          "m4",
          new Node.Location("b", "r2"),
          "127.0.0.1:9404",
          "127.0.0.1:9504",
          Peer.State.LEAVING,
          true);

  static final Lock LOCK =
      new Lock(
          3,
          new InodeId(17),
          new Lock.Owner(77, Lock.Kind.RANGE, -5),
          new Lock.Range(10, Long.MAX_VALUE),
          /* exclusive= */ true,
          12,
          9,
          4_321);

  static final FeedBatch FEED =
      new FeedBatch(
          3,
          70_001,
          1_700_000_000_000_000_001L,
          List.of(
              new FeedBatch.Directory(
                  InodeId.ROOT, -1, "", new Inode.Ownership(1000, 1001, 0755), 0),
              new FeedBatch.Directory(
                  new InodeId(4), 0, "d", new Inode.Ownership(1000, 1001, 02750), 77)),
          List.of(
              new FeedBatch.Event(
                  FeedBatch.Kind.MOVED,
                  new FeedBatch.Location(1, "new"),
                  new FeedBatch.Location(0, "old"),
                  new FeedBatch.Subject(new InodeId(17), FileType.REGULAR, 5L << 40, 9, false),
                  new FeedBatch.Cause("user/alice", Author.UNKNOWN, 0),
                  /* replaced= */ false,
                  FeedBatch.Prior.NONE),
              new FeedBatch.Event(
                  FeedBatch.Kind.REMOVED,
                  new FeedBatch.Location(0, "gone"),
                  FeedBatch.Location.NONE,
                  new FeedBatch.Subject(new InodeId(18), FileType.DIRECTORY, 0, 0, true),
                  new FeedBatch.Cause("user/bob", Author.UNKNOWN, 0),
                  /* replaced= */ true,
                  FeedBatch.Prior.NONE)));

  static final FeedBatch ATTRIBUTED_FEED =
      new FeedBatch(
          3,
          70_002,
          1_700_000_000_000_000_002L,
          FEED.directories(),
          List.of(
              new FeedBatch.Event(
                  FeedBatch.Kind.REMOVED,
                  new FeedBatch.Location(0, "gone"),
                  FeedBatch.Location.NONE,
                  new FeedBatch.Subject(new InodeId(18), FileType.REGULAR, 0, 0, false),
                  new FeedBatch.Cause(
                      "user/host",
                      new Author(
                          "bob",
                          Optional.of(new Author.Device(CredentialKind.DEVICE, "0123", "laptop"))),
                      69_000),
                  /* replaced= */ false,
                  new FeedBatch.Prior(4, true, 12, true))));

  static final TrashedInode TRASHED =
      new TrashedInode(
          3, 12, new InodeId(17), new InodeId(4), new Name("old"), 3, 1000, 1_700_000_000_000L, 19);

  public static final List<Row> ALL =
      List.of(
          INODE,
          new Inode(
              3,
              new InodeId(18),
              FileType.SYMBOLIC_LINK,
              new Inode.Ownership(0, 0, 0777),
              Inode.Times.allAt(5),
              4,
              1,
              0,
              0,
              "../ä",
              0,
              0),
          new Inode(
              3,
              new InodeId(19),
              FileType.CHARACTER_DEVICE,
              new Inode.Ownership(0, 0, 0600),
              Inode.Times.allAt(5),
              0,
              2,
              1,
              0,
              "",
              0,
              0,
              new InodeExtras(
                  5L << 32 | 1,
                  7,
                  8,
                  900,
                  "gerät",
                  6,
                  44,
                  0,
                  false,
                  Appends.NONE,
                  0,
                  new LastWrite(1000, 55, 3),
                  ObjectAttributes.NONE,
                  new InodeExtras.Limits(1 << 30, 1_000),
                  Sharing.NONE,
                  /* movedByOther= */ false)),
          INODE.withObject(
              new ObjectAttributes(
                  "e-2",
                  "c",
                  List.of(new ObjectAttributes.PartRun(5, 2, "p")),
                  new ObjectVersion(3, true),
                  ObjectAttributes.DirectoryKind.MARKER,
                  ObjectAttributes.Versioning.ENABLED)),
          new DeleteMarker(
              3,
              new VersionName(new InodeId(44), new Name("a")),
              new ObjectVersion(4, false),
              1000,
              7),
          new UploadPart(3, 5, 10_000, new InodeId(45)),
          new MultipartUpload(
              new MultipartUpload.Id(3, new InodeId(44), "a/b", 5),
              1000,
              7,
              8,
              new ObjectMetadata("h", "t"),
              "CRC32",
              Optional.of(
                  new MultipartUpload.Completion(
                      "e-2",
                      "c",
                      45,
                      9,
                      List.of(new ObjectAttributes.PartRun(5, 2, "p")),
                      List.of(1L, -2L)))),
          INODE.withNextLayout(),
          INODE.withExtras(INODE.extras().withKeyExposed(true)),
          INODE.withExtras(INODE.extras().withMovedByOther(true)),
          ATTRIBUTED_FEED,
          INODE.withVersion(INODE.version() - 1).withAppended(0, INODE.size() + 1, 7),
          new CompactionCandidate(3, new InodeId(17), 1L << 33, (1L << 33) + 5, 70_000, -7),
          new Dentry(3, InodeId.ROOT, new Name("naïve 文件"), new InodeId(17), FileType.REGULAR),
          new FeedTimeline(3, 77, 5),
          INODE.withVersion(2).withAppended(INODE.version() - 1, INODE.size() + 1, 7),
          new Timeline(77, 5, 6, 7, 8),
          new RecentRevocations(List.of(new RevocationEntry(77, 1, true, "a", "s"))),
          Rollback.NONE.withGap(LogGap.unrecorded("r")),
          new Rollback(
              1,
              2,
              List.of("e"),
              List.of(new RevocationEntry(77, 1, "a")),
              List.of(new RevocationEntry(78, 2, false, "b", "")),
              List.of()),
          new PartnerToken("m", "dA=="),
          new WithdrawalIndex(new AccessFact.Membership("a", "g", false).subject(), 5),
          new WithdrawalMark(WithdrawalMark.merged(77), new WithdrawalPosition(77, 5)),
          withdrawal(new AccessFact.ShareEnded(-9)),
          withdrawal(new AccessFact.CredentialEnded("00ff", "a", 9, true, "00ee")),
          withdrawal(new AccessFact.UserRevoked("a", 9)),
          withdrawal(new AccessFact.Account(true, "g", -2, false)),
          withdrawal(new AccessFact.Membership("a", "g", true)),
          withdrawal(new AccessFact.Impersonation("a", List.of(new IdRange(1, -2)))),
          withdrawal(new AccessFact.Grant(3, "n", true, "g", NamespaceRole.READER)),
          withdrawal(new AccessFact.Links(3, "n", true)),
          withdrawal(new AccessFact.NodeRevoked("s1", 9)),
          withdrawal(
              new AccessFact.ProviderClaims(
                  "a", "p", ProviderAccount.Standing.BLOCKED, List.of("v"))),
          withdrawal(new AccessFact.ProviderRule("v", Role.USER, "g", true)),
          withdrawal(new AccessFact.Provider("i", "c", "v")),
          withdrawal(new AccessFact.KeyChange("c")),
          new Reencryption(3, 12, 1, new Reencryption.Unscanned(4, 5), 6, 7, 8, 9),
          new PendingReencryption(3, new InodeId(17), 5, "x"),
          new FileKey(3, 14, new WrappedKey(7, new byte[] {2}), 0, true, 12),
          new LinkName(3, new InodeId(17), new InodeId(4), new Name("again")),
          FEED,
          TRASHED,
          EXTENT,
          CHUNK_ROW,
          ERASURE_CODED_CHUNK,
          SHARD,
          new Allocation(77, CHUNK, 3, 21, 2, 3, 2),
          new Allocation(78, CHUNK, 3, 21, 2, 3, 2)
              .withReservation(new Allocation.Reservation(900, 400, List.of(0L, -1L, 44L))),
          new ReservedBytes(3, 44, 78, 900, 400),
          new MentionedId(3, true, -2),
          new MentionScan(Optional.of(Inode.key(3, new InodeId(44)))),
          new MentionScan(Optional.empty()),
          new BucketName(3, new Name("logs"), 1001, new BucketName.Export(44, true, 4, 78)),
          new Namespace(
                  9,
                  "stretched",
                  0,
                  0,
                  0700,
                  1,
                  new Namespace.Policy(4, 2, 4_096, 1 << 20),
                  new byte[] {7},
                  1)
              .withMinSites(2)
              .withPendingChange(5)
              .withFormerScheme(new ErasureScheme(4, 2)),
          new MissingReplica(4, 21, CHUNK),
          new MissingReplica(4, 21, CHUNK, true, 9),
          new MissingReplica(4, 21, CHUNK, true, 9).withRejectedSource(2),
          new Inconsistency(21, 4, 1_700_000_000_000L, true, 2, 3),
          new Sweep(23, 6, 6, CHUNK, 500, false, false),
          new PlacedChunk(21, CHUNK, 2, 4_096, -7, 900),
          CHUNK_ROW.withStoredBytes(900).withSecondaries(List.of(new Chunk.Secondary(22, 7, 3))),
          new Relocation(3, 2, Relocation.Phase.COPYING, 10, 20, 30),
          new PlacementGroupTotal(21, new ChunkDigest(2, -3, 4), 8_192),
          new PendingDeletion(3, 21, CHUNK, 1_700_000_000_000L),
          new MemberBacklog(3, 21, 5, 1, 9),
          new ErasureIndex(ErasureIndex.Stage.ENCODED, 3, 1_700_000_000_000L, CHUNK),
          new Garbage(CHUNK, 21, 1_700_000_000_000L, List.of(1, 2, 3)),
          INLINE_BYTES,
          new Backup(7, 1_700_000_000_000L, 1_700_000_000_001L, "admin/admin", true),
          new BackupPins(
              List.of(new BackupPins.Pin(7, CHUNK), new BackupPins.Pin(8, BackupPins.UNBOUNDED))),
          new RetainedChunk(7, CHUNK),
          new Backup(8, 1, 2, "admin/admin", Backup.Phase.UPLOADING, "", 3),
          new BackupPins(List.of(new BackupPins.Pin(8, BackupPins.UNBOUNDED, 3, false))),
          new ExternalStore(3, "cold", "s3://b/p", "https://s3.example.org", "eu", "a", true),
          new Pack(CHUNK, 3, 4, Pack.State.SUSPECT, new Pack.Content(9, "ab", "cd"), 5, 6),
          new Chunk(CHUNK, 3, 21, 2, 12, 4_096, -7, 4_096)
              .withCopy(new StoredCopy(new PackRange(3, CHUNK, 7, 4_136), true))
              .asExternal(),
          new TierIndex(3, new Tier(true, List.of(1, 3)), 1_700_000_000_000L, CHUNK, 4_096),
          new TierTotal(3, new Tier(false, List.of(3)), 2, 8_192),
          new PackedChunk(CHUNK, new ChunkId(1, 2), 4_136),
          new PackUsage(CHUNK, 4_136),
          new FileKey(3, 12, new WrappedKey(1, new byte[] {1, -1, 0}), 8, true),
          new FileKey(3, 13, new WrappedKey(7, new byte[] {2, -1}), 0, false),
          new RetiredKey(3, 2, new byte[] {5, -2}),
          new RetiredKey(3, 1, new byte[0]),
          new MetadataGroup(2, List.of("h:1"), List.of("m1")),
          new DeletedNamespace(3, "old", 77),
          new DeletedAccount(false, 1005, "carol", 1_900_000_000_000L),
          new DeletedAccount(true, 3000, "staff", 0),
          new LinkedAccount(
              1006,
              List.of(new AccountKey(false, "c", 1000), new AccountKey(false, "d", 1006)),
              new LinkedAccount.Origin("dave", "paris"),
              List.of("c"),
              new AccountHistory(
                  3, 9, new TreeMap<>(Map.of(3000, 2)), 1, List.of(new IdRange(5, 6))),
              new LinkedAccount.Seen("dave.paris", 10)),
          new AccessExchange(
              7,
              "id",
              new AccessExchange.Version(1, "e"),
              new AccessExchange.Version(2, "i"),
              List.of(new AccessExchange.Notice("n", 3)),
              List.of("o"),
              new AccessExchange.Baseline(
                  new MirroredPolicy(
                      MirroredPolicy.INITIAL.uid(),
                      MirroredPolicy.INITIAL.gid(),
                      MirroredPolicy.INITIAL.roles(),
                      MirroredPolicy.INITIAL.settings().with(NamespaceSetting.SNAPSHOTS_DAILY, 0)),
                  4)),
          new JobPause(Job.SCRUB, 1_900_000_000_000L),
          new SiteName("paris"),
          new MirrorPartner(
              7,
              "id",
              new PartnerSite("c", "lyon", "ca", List.of("h:1"), "s3", "web"),
              "k",
              5,
              "d",
              3,
              4),
          new Handovers(
              7,
              List.of(
                  new Handover(
                      "c",
                      "d",
                      5,
                      true,
                      Optional.of(new MirrorRecoveryPoint("f", Instant.ofEpochSecond(4)))))),
          new IssuedCredential("user/a", IssuedCredential.Kind.CERTIFICATE, "ab", "::1", 2),
          new Mirror(
              3,
              1,
              "id",
              "dr",
              4,
              new MirrorConfig(
                  MirrorConfig.Role.FROZEN,
                  Optional.of(MirrorConfig.FreezeReason.SWITCHOVER),
                  2,
                  new MirrorConfig.Peer("c", "n", "h:1"),
                  "mirror/a",
                  new MirrorConfig.Settings(
                      5, true, Duration.ofMillis(6), 7, Map.of("a", "b", "c", "d")),
                  Optional.of(
                      new MirrorConfig.Request(
                          "r",
                          MirrorConfig.Request.Kind.VERIFY,
                          MirrorConfig.Request.State.FAILED,
                          "x"))),
              new Mirror.Promotion(true, true),
              new Mirror.Fence("mirror/b", -8),
              new Mirror.Snapshots(
                  List.of("mirror-1"),
                  Optional.of(new MirrorRecoveryPoint("mirror-1", Instant.EPOCH.plusNanos(9))),
                  true),
              new Mirror.Status(
                  Optional.of(
                      new MirrorReport(Duration.ofMillis(1), 2, 3, 4, 5, List.of("p"), "e")),
                  10,
                  "host:/links/data")),
          new Activity("alice", Optional.of(CredentialKind.DEVICE), "0123456789abcdef", 5),
          Activity.ofUser("alice", 6),
          new SyncJob(
              "alice",
              new SyncJobStatus(
                  "j1",
                  "docs",
                  "laptop",
                  "/home/docs",
                  SyncJobStatus.State.ATTENTION,
                  Optional.empty(),
                  Duration.ofMinutes(1),
                  1,
                  2,
                  3,
                  4,
                  "full"),
              5,
              7,
              OptionalLong.of(6)),
          new ActiveMasterKey(2, "3f2a9c01d4e5", 1_700_000_000_000L),
          new Session(77, "user/alice", 12, 1_700_000_000_000L, false),
          new Session(78, "user/bob", 1, 1_700_000_000_001L, true, 3, List.of(), 9, ""),
          new Session(79, "user/bob", 0, 1, false).withClient("1f mount host 7"),
          new Session(79, "user/bob", 1, 0, false).withBlockedGroups(List.of(2, 5)),
          new OutcomeRecord(77, 13, 0, "", List.of(17L, -1L), List.of(CHUNK, new ChunkId(1, 2))),
          new OutcomeRecord(77, 15, 0, "", List.of(-2L), List.of(), List.of("File exists")),
          new OutcomeRecord(77, 14, 2, "File exists", List.of(), List.of()),
          new DetachedInode(6, 3, new InodeId(99)),
          new DirectoryQuota(
              3, new InodeId(44), 5, new Namespace.Quota(1 << 30, 1_000), 123_456, 17, 17, 0),
          DirectoryQuota.of(3, new InodeId(45), 44, new Namespace.Quota(1 << 20, 0))
              .withVersionBytes(500),
          new Counter(Counter.Kind.INODE, 3, Long.MAX_VALUE),
          new ClusterIdentity("skerry-test", 0xabcdef012345L, 1, 2),
          new Namespace(
              3,
              "demo",
              1000,
              1001,
              0755,
              1,
              new Namespace.Policy(
                  3,
                  2,
                  65_536,
                  16 << 20,
                  4_096,
                  Compression.ZSTD,
                  Optional.of(new Namespace.ErasureRule(new ErasureScheme(4, 2), 3_600)),
                  SiteReplicas.ANYWHERE,
                  List.of(),
                  1),
              new byte[] {7},
              1,
              new Namespace.Quota(1L << 41, 5_000_000),
              86_400,
              "",
              Roles.OPEN,
              new HistoryPolicy(24, 7, 4, 1L << 40, 1_000_000),
              new VersionPolicy(100, 86_400),
              Optional.of(new Namespace.Tiering(3, "cold", Optional.of(Duration.ZERO))),
              List.of("c"),
              Optional.of(new HistoryPolicy(0, 7, 0, 0, 0)),
              Namespace.FormerPolicies.NONE,
              Namespace.RateLimits.NONE,
              false),
          new Node(
              4,
              "s4",
              Role.STORAGE,
              new Node.Location("a", "r1"),
              "127.0.0.1:9000",
              true,
              new Node.Space(1L << 45, 1L << 44)),
          new Node(
                  6,
                  "s6",
                  Role.STORAGE,
                  new Node.Location("a", "r1"),
                  "127.0.0.1:9002",
                  false,
                  new Node.Space(1L << 45, 1L << 44))
              .withMaintenanceUntil(1_900_000_000_000L),
          new Node(
                  7,
                  "w1",
                  Role.WORKER,
                  new Node.Location("a", "r1"),
                  "",
                  true,
                  new Node.Space(0, 0))
              .revokedAt(1_800_000_000_000L),
          PEER,
          new Namespace(
                  4,
                  "bound",
                  1000,
                  1001,
                  0700,
                  1,
                  new Namespace.Policy(
                      3,
                      2,
                      65_536,
                      16 << 20,
                      0,
                      Compression.NONE,
                      Optional.empty(),
                      SiteReplicas.parse("a=2,b=1"),
                      List.of("b"),
                      1),
                  new byte[] {7},
                  1)
              .withRoles(
                  Roles.OPEN
                      .withDefaultRole(NamespaceRole.NONE)
                      .withUser(1002, NamespaceRole.OWNER)
                      .withGroup(27, NamespaceRole.READER)),
          new PlacementGroup(21, 2, List.of(4, 5, 6)),
          BACKFILLING_PG,
          new PlacementGroup(24, 1, List.of(5)).in(23),
          new PlacementGroup(25, 1, List.of(4, 5, 6)).constrainedTo(SiteReplicas.parse("a=2,b=1")),
          new PlacementGroup(27, 1, List.of(5))
              .in(26)
              .constrainedTo(
                  "b",
                  new SiteErasureCoding(new ErasureScheme(2, 3), SiteReplicas.parse("a=2,b=1"))),
          new PlacementGroup(28, 1, List.of(5)).in(28).withClosed(true),
          new PlacementGroup(29, 1, List.of(5)).in(28).asTombstone(),
          DRAINING_NODE,
          SWEEP,
          new User("alice", 1000, 1001, List.of(1001, 27)).revokedAt(1_700_000_000_000L),
          new User("gateway", 1002, 1002, List.of())
              .withImpersonatedUids(List.of(new IdRange(1000, 1001), new IdRange(5_000, 5_000))),
          User.mirror("00ff00ff00ff@home", 7),
          new Token(
                  new byte[32],
                  Role.MIRROR,
                  "00ff00ff00ff@home",
                  new Node.Location("", ""),
                  5,
                  Optional.empty(),
                  2)
              .withGrant(new MirrorGrant(7, Optional.of(new MirrorGrant.Sponsor(3, "link")))),
          new Namespace(
                  9, "auto", 0, 0, 0, 1, new Namespace.Policy(1, 1, 4_096, 4_096), new byte[40], 1)
              .withAutoReplicas(true),
          new UserGroup("staff", 1001),
          new IdentityProvider(
              new ProviderSettings(
                  "https://id.example",
                  "skerry",
                  "PEM",
                  List.of("openid"),
                  new ProviderSettings.Mapping(
                      "groups",
                      "staff",
                      List.of(new ProviderSettings.Group("eng", "team")),
                      List.of("it"),
                      List.of("noc")),
                  ProviderSettings.MAX_LEASE),
              new WrappedKey(2, new byte[] {7, 8}),
              "c2VjcmV0",
              5,
              6),
          new ProviderAccount(
              new ProviderAccount.Person("https://id.example", "1234"),
              "carol",
              ProviderAccount.Standing.NOT_ADMITTED,
              List.of(1001),
              new ProviderAccount.Lease(7, List.of("eng"), "dG9rZW4=")),
          new ImportedProviderAccount(
              "dave",
              new ProviderAccount.Person("https://id.example", "56"),
              ProviderAccount.Standing.BLOCKED,
              Map.of(3, "b"),
              0),
          new ImportedProviderAccount(
              "erin",
              new ProviderAccount.Person("i", "s"),
              ProviderAccount.Standing.ADMITTED,
              Map.of(),
              9),
          new RevocationHistory("dave", List.of(new RevocationHistory.Entry("00ff", 9))),
          new Credential(
              "2123456789abcdef",
              Role.USER,
              "dave",
              1,
              Credential.NEVER,
              new CredentialTerms(
                  "", TokenScope.FULL, "", new CredentialOrigin("a", true, Map.of(3, "b"))),
              Credential.Device.of("0c0d")),
          new Token(
              new byte[32],
              Role.WORKER,
              "w1",
              new Node.Location("b", "r2"),
              5,
              Optional.empty(),
              0),
          new Token(
              new byte[32],
              Role.STORAGE,
              "s1",
              new Node.Location("b", "r2"),
              5,
              Optional.of(new Token.Use(new byte[] {1, 2}, 4)),
              2),
          new Credential(
              "00ff00ff00ff00ff",
              Role.USER,
              "alice",
              1,
              1_700_000_000_000L,
              new CredentialTerms(
                  "nightly job", new TokenScope(true, "home", 17), "0123456789abcdef"),
              new Credential.AccessToken("00ff".repeat(16), 2)),
          new Credential(
              "0123456789abcdef",
              Role.GATEWAY,
              "s3",
              1,
              Credential.NEVER,
              CredentialTerms.NONE,
              new Credential.Device("https://s3.example", "", "", 5, "0a0b")),
          new Credential(
              "11ff11ff11ff11ff",
              Role.USER,
              "alice",
              1,
              1_700_000_000_000L,
              new CredentialTerms("", new TokenScope(true, "home", 17, "/home/a/b"), ""),
              new Credential.Link(
                  "11ff".repeat(16),
                  Optional.of(new Name("b")),
                  Optional.of(new Credential.Link.Password("0a".repeat(16), "0b".repeat(32))))),
          new Credential(
              Credential.accessKeyId(-2),
              Role.USER,
              "alice",
              1,
              Credential.NEVER,
              CredentialTerms.NONE,
              new Credential.S3Key(new WrappedKey(2, new byte[] {7, 8}))),
          new Credential(
              "1123456789abcdef",
              Role.USER,
              "alice",
              1,
              Credential.NEVER,
              CredentialTerms.NONE,
              new Credential.Workload(new WorkloadClaims("https://k", "aud", "sub"), "{}", "pem")),
          new Token(
              new byte[32],
              Role.USER,
              "alice",
              new Node.Location("a", "r1"),
              5,
              Optional.empty(),
              2,
              new CredentialTerms("kiosk", new TokenScope(true, "home", 17), "0123456789abcdef"),
              MirrorGrant.NONE),
          new RevokedCredential(1_700_000_000_000L, "00ff00ff00ff00ff", 1_700_004_200_000L),
          new Secret(Secret.Kind.MAC, 1, new byte[] {9, 9}),
          new ExtendedAttribute(3, new InodeId(17), "user.ä", new byte[] {0, -1}),
          new Acl(
              3,
              1L << 62,
              4,
              List.of(
                  new Acl.Entry(Acl.Tag.USER, 1001, 6), new Acl.Entry(Acl.Tag.OWNING_GROUP, 0, 4))),
          new MapVersion(42),
          new MacRotation(MacRotation.Phase.OVERLAP, 5, 7, List.of("ab")),
          new Snapshot(3, 5, 2, new Name("s"), 7, "user/alice", 9, "daily", 44, List.of("link")),
          new FileVersion(
              3,
              new InodeId(17),
              6,
              List.of(new VersionName(new InodeId(44), new Name("a"))),
              7,
              List.of(),
              1001,
              Optional.of(new ObjectVersion(2, false)),
              FileVersion.Charge.NONE),
          new FileVersion(
              3,
              new InodeId(17),
              7,
              List.of(new VersionName(new InodeId(44), new Name("a"))),
              8,
              List.of(),
              1001,
              Optional.empty(),
              new FileVersion.Charge(500, List.of(45L, 0L))),
          new DeletedDirectory(INODE, true),
          new DeletedDentry(3, 44, new Name("d"), new InodeId(17)),
          new RestorePointIndex(RestorePointIndex.snapshotView(3, 2), Snapshot.key(3, 5)),
          new DeletedRestorePoint(3, 4),
          new HistoryRow(INODE.key(), 5, Optional.of(INODE)),
          new HistoryRow(EXTENT.key(), 5, Optional.empty()),
          new HistoryIndex(EXTENT.key(), 5),
          new Tombstone(INODE),
          new Successor(
              3,
              new VersionName(InodeId.ROOT, new Name("a")),
              new VersionName(INODE.id(), new Name("b")),
              7,
              new Successor.Holder(
                  INODE.id(), true, new AccessControl(INODE.ownership(), List.of()), true),
              true),
          CHUNK_ROW
              .withSaltAndDigest(new ChunkSalt(1, 2), new CiphertextDigest(3, 4, 5, 6))
              .withReferences(9, 4),
          new QuotaScan(3, new InodeId(44), Optional.of(new Name("a"))),
          new StagedInode(
              new StagedInode.Destination(3, new InodeId(44), 1000, new Name("a")),
              new InodeId(45),
              "tag",
              77,
              2,
              true,
              OptionalLong.of(5)),
          new WriteDelegations(
              3,
              List.of(
                  new WriteDelegation(
                      77, "u", 5, List.of(new WriteDelegation.Range(17, 64)), List.of(1L)))),
          new UsedInodes(3, 17, 2, BigInteger.valueOf(129)),
          LOCK,
          new LockFence(77, 9, 3, new InodeId(17), 2),
          INODE
              .withId(new InodeId(170))
              .withOwnership(new Inode.Ownership(1000, 1001, 0600).withOrigin(ModeOrigin.DEFAULT))
              .withSharing(
                  new Sharing(
                      Sharing.Offer.BY_OWNER,
                      List.of(
                          new Grant(
                              -3,
                              4,
                              Share.Grantee.group(-2),
                              1000,
                              Share.Authority.ADMINISTRATOR,
                              5,
                              true)),
                      List.of(new Sharing.Link(-6, true)),
                      List.of(new Sharing.PendingSave(new Name("ä"), new InodeId(171), 1000, 7)))),
          new ShareIndex(3, ShareIndex.Kind.GROUP, -2, 170, 1, 1));

  private SampleRows() {}

  private static Withdrawal withdrawal(AccessFact fact) {
    return new Withdrawal(
        new WithdrawalPosition(77, fact.subject().kind().number()), 8, true, fact);
  }
}
