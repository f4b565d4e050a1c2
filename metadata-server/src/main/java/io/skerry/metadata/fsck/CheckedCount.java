package io.skerry.metadata.fsck;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;

/// The stored counts that a {@link CountReconciler} verifies. Each message takes the recorded value
/// and then the actual one.
enum CheckedCount {
  LIVE_BYTES(What.CHUNK, "records %d live bytes, but extents reference %d"),
  HELD_CHUNK(What.CHUNK, "has %d backup retention rows, but should have %d"),
  INLINE_CHUNK(What.CHUNK, "has %d inline data rows, but should have %d"),
  NAMELESS(What.INODE, "has %d trash or purge entries, but should have %d"),
  KEY_CHUNKS(What.KEY, "records %d chunks, but encrypts %d"),
  KEY_FILES(What.KEY, "records %d files, but is used by %d"),
  ACL_USES(What.ACL, "records %d references, but has %d"),
  INODES(What.NAMESPACE, "records %d inodes, but has %d"),
  QUOTA_INODES(What.INODE, "records a quota usage of %d inodes, but has %d"),
  QUOTA_BYTES(What.INODE, "records a quota usage of %d bytes, but its files have %d"),
  BYTES(What.NAMESPACE, "records %d bytes, but its files have %d"),
  CODED_BYTES(What.NAMESPACE, "records %d erasure-coded bytes, but has %d"),
  INLINE_BYTES(What.GROUP, "records %d inline bytes, but stores %d"),
  HELD_BYTES(What.GROUP, "records %d bytes retained for backups, but retains %d");

  private final What what;
  private final String text;

  CheckedCount(What what, String text) {
    this.what = what;
    this.text = text;
  }

  /// Identifies one count of one subject. The subject's ID consists of `high` and `low`.
  record Thing(CheckedCount count, long high, long low) {
    FsckFinding finding(long says, long found) {
      return new FsckFinding(count.name(high, low), String.format(count.text, says, found));
    }
  }

  Thing of(long high, long low) {
    return new Thing(this, high, low);
  }

  Thing of(ChunkId chunk) {
    return new Thing(this, chunk.high(), chunk.low());
  }

  private String name(long high, long low) {
    return switch (what) {
      case CHUNK -> "chunk " + new ChunkId(high, low);
      case INODE -> FsckContext.number((int) high, new InodeId(low));
      case KEY -> "file key " + low + " of namespace " + high;
      case ACL -> "ACL " + low + " of namespace " + high;
      case NAMESPACE -> "namespace " + high;
      case GROUP -> "metadata group";
    };
  }

  /// The kind of object that a key identifies.
  private enum What {
    CHUNK,
    INODE,
    KEY,
    ACL,
    NAMESPACE,
    GROUP
  }
}
