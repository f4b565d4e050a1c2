package io.skerry.metadata.fsck;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;

/// The stored counts that a {@link CountReconciler} verifies. Each message takes the recorded value
/// and then the actual one.
enum CheckedCount {
  LIVE_BYTES(Subject.CHUNK, "records %d live bytes, but extents reference %d"),
  RETAINED_CHUNK(Subject.CHUNK, "has %d backup retention rows, but should have %d"),
  INLINE_CHUNK(Subject.CHUNK, "has %d inline data rows, but should have %d"),
  UNLINKED(Subject.INODE, "has %d staging, trash or purge entries, but should have %d"),
  KEY_CHUNKS(Subject.KEY, "records %d chunks, but encrypts %d"),
  KEY_FILES(Subject.KEY, "records %d files, but is used by %d"),
  ACL_REFERENCES(Subject.ACL, "records %d references, but has %d"),
  INODES(Subject.NAMESPACE, "records %d inodes, but has %d"),
  QUOTA_INODES(Subject.INODE, "records a quota usage of %d inodes, but has %d"),
  QUOTA_BYTES(Subject.INODE, "records a quota usage of %d bytes, but its files have %d"),
  BYTES(Subject.NAMESPACE, "records %d bytes, but its files have %d"),
  ERASURE_CODED_BYTES(Subject.NAMESPACE, "records %d erasure-coded bytes, but has %d"),
  HISTORY_REFERENCES(Subject.CHUNK, "records %d bytes in history, but history rows reference %d"),
  HISTORY_BYTES(Subject.NAMESPACE, "records %d history-only bytes, but has %d"),
  HISTORY_ROWS(Subject.NAMESPACE, "records %d history rows, but has %d"),
  SNAPSHOTS(Subject.NAMESPACE, "records %d snapshots, but has %d"),
  NEWEST_SNAPSHOT(Subject.NAMESPACE, "records generation %d as its newest snapshot, but it is %d"),
  FILE_VERSIONS(Subject.NAMESPACE, "records %d file versions, but has %d"),
  DELETED_RESTORE_POINTS(Subject.NAMESPACE, "records %d restore points to reclaim, but has %d"),
  INDEX_ENTRIES(Subject.CHUNK, "has missing or incorrect index entries"),
  SHARE_INDEX(Subject.NAMESPACE, "has missing or incorrect entries in its index of shares"),
  TIER_CHUNKS(Subject.NAMESPACE, "records %d chunks in a tier, but has %d"),
  TIER_BYTES(Subject.NAMESPACE, "records %d bytes in a tier, but has %d"),
  PACK_BYTES(Subject.PACK, "records %d bytes in use, but its chunks have %d"),
  PLACED_CHUNKS(Subject.PLACEMENT_GROUP, "records %d chunks, but has %d"),
  PLACED_BYTES(Subject.PLACEMENT_GROUP, "records %d bytes, but has %d"),
  DIGEST(Subject.PLACEMENT_GROUP, "records digest %x, but its chunks have %x"),
  MISSING_REPLICAS(Subject.MEMBER, "records %d missing replicas, but has %d"),
  CORRUPT_REPLICAS(Subject.MEMBER, "records %d corrupt replicas, but has %d"),
  PENDING_DELETIONS(Subject.MEMBER, "records %d pending deletions, but has %d"),
  INLINE_BYTES(Subject.GROUP, "records %d inline bytes, but stores %d"),
  RETAINED_BYTES(Subject.GROUP, "records %d bytes retained for backups, but retains %d");

  private final Subject subject;
  private final String text;

  CheckedCount(Subject subject, String text) {
    this.subject = subject;
    this.text = text;
  }

  /// Identifies one count of one subject. The subject's ID consists of `high` and `low`.
  record Key(CheckedCount count, long high, long low) {
    FsckFinding finding(long recorded, long actual) {
      return new FsckFinding(count.name(high, low), String.format(count.text, recorded, actual));
    }
  }

  Key of(long high, long low) {
    return new Key(this, high, low);
  }

  Key of(ChunkId chunk) {
    return new Key(this, chunk.high(), chunk.low());
  }

  private String name(long high, long low) {
    return switch (subject) {
      case CHUNK -> "chunk " + new ChunkId(high, low);
      case PACK -> "pack " + new ChunkId(high, low);
      case INODE -> FsckContext.describeInode((int) high, new InodeId(low));
      case KEY -> "file key " + low + " of namespace " + high;
      case ACL -> "ACL " + low + " of namespace " + high;
      case NAMESPACE -> "namespace " + high;
      case PLACEMENT_GROUP -> "placement group " + high;
      case MEMBER -> "node " + low + " in placement group " + high;
      case GROUP -> "metadata group";
    };
  }

  /// The kind of object that a key identifies.
  private enum Subject {
    CHUNK,
    PACK,
    INODE,
    KEY,
    ACL,
    NAMESPACE,
    PLACEMENT_GROUP,
    MEMBER,
    GROUP
  }
}
