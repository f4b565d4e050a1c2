package io.skerry.metadata.fsck;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.InodeId;

/// What rows count of others, each counted again by a {@link Ledger}.
enum CheckedCount {
  LIVE_BYTES(What.CHUNK, "says that files refer to %d of its bytes; they refer to %d"),
  HELD_CHUNK(What.CHUNK, "is noted %d times as held for backups only, and should be %d times"),
  INLINE_CHUNK(What.CHUNK, "has its bytes here %d times, and should %d times"),
  NAMELESS(What.INODE, "is %d times in the trash or waits to be purged, and should be %d times"),
  KEY_CHUNKS(What.KEY, "says that it sealed %d chunks; it sealed %d"),
  KEY_FILES(What.KEY, "says that it is the key of %d files; it is that of %d"),
  ACL_USES(What.ACL, "says that it is used %d times; it is used %d times"),
  INODES(What.NAMESPACE, "counts %d inodes; it has %d"),
  QUOTA_INODES(What.INODE, "counts %d inodes for its quota; it has %d"),
  QUOTA_BYTES(What.INODE, "counts %d bytes for its quota; its files have %d"),
  BYTES(What.NAMESPACE, "counts %d bytes; its files have %d"),
  CODED_BYTES(What.NAMESPACE, "counts %d bytes in fragments; it has %d"),
  INLINE_BYTES(What.GROUP, "counts %d bytes of files that it keeps itself; it keeps %d"),
  HELD_BYTES(What.GROUP, "counts %d bytes held for backups; it holds %d");

  private final What what;
  private final String text;

  CheckedCount(What what, String text) {
    this.what = what;
    this.text = text;
  }

  /// Something that is counted, by two numbers that together name it.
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
      case NAMESPACE -> "namespace number " + high;
      case GROUP -> "metadata group";
    };
  }

  /// What the two numbers name.
  private enum What {
    CHUNK,
    INODE,
    KEY,
    ACL,
    NAMESPACE,
    GROUP
  }
}
