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
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.InlineBytes;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.JobPause;
import io.skerry.metadata.model.LinkName;
import io.skerry.metadata.model.Lock;
import io.skerry.metadata.model.LockFence;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.MetadataGroup;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.OutcomeRecord;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.QuotaScan;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.RevokedToken;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Secret;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.model.Token;
import io.skerry.metadata.model.TrashedInode;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.Optional;

/// What becomes of each row of a backup in the restored cluster (ADR 0049). Names and contents stay
/// as they were. What was promised to somebody after the backup must not come true for somebody
/// else: sessions are over, and numbers go on far behind those that may have been given out since.
/// And nothing is believed of storage nodes, which have gone on since: members of placement groups
/// have to show every chunk again, and what the rows do not know is nobody's garbage.
///
/// @param incarnation of the restored cluster
/// @param backup that it is restored from, which is held until then
public record RestoredRows(long incarnation, long backup, long untilMillis) {
  /// Nobody gave out so many numbers between a backup and the loss of the cluster.
  static final long GAP = 1L << 32;

  /// The same for placement groups and backups, whose numbers people read.
  static final int SMALL_GAP = 1_000;

  private static final String NOBODY = "";

  /// The row as it is restored, if it is.
  public Optional<Row> restored(Row row) {
    return switch (row) {
      case ClusterIdentity r ->
          Optional.of(
              new ClusterIdentity(
                  r.cluster(),
                  incarnation,
                  r.formatLevel(),
                  r.dataGroups(),
                  ClusterIdentity.Older.KEPT));
      case Inode r ->
          Optional.of(r.type() == FileType.REGULAR ? r.withVersion(r.version() + GAP) : r);
      case Counter r ->
          r.kind() == Counter.Kind.HELD_BYTES
              ? Optional.empty()
              : Optional.of(new Counter(r.kind(), r.scope(), r.last() + gap(r.kind())));
      case MapVersion r -> Optional.of(new MapVersion(r.version() + GAP));
      // The servers are others.
      case MetadataGroup r -> Optional.of(MetadataGroup.usual(r.number()));
      case PlacementGroup r -> Optional.of(distrusted(r));
      // It ends by itself, and lets go of what else it has.
      case Session r -> Optional.of(r.withPrincipal(NOBODY));
      // Its chunks may have been committed since: they are not to be deleted.
      case Allocation r -> r.isChunk() ? Optional.empty() : Optional.of(r);
      case Secret r -> r.kind() == Secret.Kind.MAC ? Optional.empty() : Optional.of(r);
      // What the others need, and had died before this one, is not known here.
      case Backup r -> r.id() == backup ? Optional.of(r.completed(untilMillis)) : Optional.empty();
      // What was dead then may have been deleted since.
      case Chunk r -> r.liveBytes() == 0 ? Optional.empty() : Optional.of(placed(r));
      case RetainedChunk _ -> Optional.empty();
      // Maybe used or revoked since.
      case Token _, AccessToken _ -> Optional.empty();
      case MissingReplica _, Garbage _, Sweep _, Inconsistency _ -> Optional.empty();
      case OutcomeRecord _, Peer _, JobPause _ -> Optional.empty();
      case Acl _, BackupPins _, Dentry _, DetachedInode _, ExtendedAttribute _, Extent _ ->
          Optional.of(row);
      case FeedBatch _, FileKey _, CompactionCandidate _, RetiredKey _, InlineBytes _, LinkName _ ->
          Optional.of(row);
      case Lock _, LockFence _, ActiveMasterKey _, Namespace _, Node _, QuotaScan _ ->
          Optional.of(row);
      case RevokedToken _, TrashedInode _, User _, UserGroup _, DirectoryQuota _ ->
          Optional.of(row);
    };
  }

  /// Copies beside fragments were kept for older backups only, and may be gone.
  private static Chunk placed(Chunk chunk) {
    return chunk.coded().map(coded -> chunk.withShards(coded, /* copies= */ false)).orElse(chunk);
  }

  /// How much further the numbers of a kind go on.
  private static long gap(Counter.Kind kind) {
    return switch (kind) {
      case INODE, FILE_KEY, SESSION, FENCE -> GAP;
      case PLACEMENT_GROUP, BACKUP -> SMALL_GAP;
      // Chunk ids and places in feeds name the incarnation, people keep their numbers, and the last
      // ones count what is there.
      case CHUNK, FEED, FEED_TRIMMED, UID, GID, DETACHED, NAMESPACE, NODE -> 0;
      case INODES_LIVE, BYTES_LIVE, CODED_BYTES, INLINE_BYTES, HELD_BYTES -> 0;
      case TRASH, TRASH_GONE, ROOM_WANTED, INODES_WANTED -> 0;
      case KEYS_REWRAPPED, KEYS_UNDER, DIRECTORY_QUOTAS, RECOUNTED, RECODING -> 0;
    };
  }

  /// Every member is filling: for each chunk it gets a debt, which its receipt clears.
  private static PlacementGroup distrusted(PlacementGroup group) {
    int next = group.epoch() + 1;
    List<PlacementGroup.Member> members =
        group.members().stream()
            .map(
                member ->
                    new PlacementGroup.Member(member.node(), PlacementGroup.State.FILLING, next))
            .toList();
    return group.changed(members);
  }
}
