package io.skerry.metadata.store;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.ListingDependencies;
import io.skerry.proto.types.InodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/// Tracks the last log index that changed each inode and each directory's entries (ADR 0002). Keys
/// share hash slots, so an index may be too high but never too low. Supports one writer and
/// concurrent readers.
final class LastChanges {
  /// The slots occupy 256 KiB.
  private static final int SLOT_BITS = 15;

  /// Consecutive inodes share a slot, so the children of a directory occupy few slots.
  private static final int NEIGHBOR_BITS = 6;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final AtomicLongArray slots = new AtomicLongArray(1 << SLOT_BITS);
  private volatile long baselineIndex;

  /// Assumes that any row may have changed at this index.
  void setBaseline(long index) {
    baselineIndex = index;
  }

  /// Records the changes of one entry. Must be called before the entry becomes visible to views.
  void add(long index, List<EncodedChange> changes) {
    for (EncodedChange change : changes) {
      if (change.table() != Table.DENTRY && change.table() != Table.INODE) {
        continue;
      }
      if (change.isRangeDelete() || change.key().length < Integer.BYTES + Long.BYTES) {
        setBaseline(index);
      } else {
        ByteBuffer key = ByteBuffer.wrap(change.key());
        slots.setRelease(slot(change.table(), key.getInt(), key.getLong()), index);
      }
    }
  }

  /// Returns whether the listing's directory and children are unchanged since its index.
  boolean isUnchanged(ListingDependencies listed) {
    long last = slots.get(slot(Table.DENTRY, listed.namespace(), listed.directory().value()));
    for (InodeId child : listed.children()) {
      last = Math.max(last, slots.get(slot(Table.INODE, listed.namespace(), child.value())));
    }
    return Math.max(last, baselineIndex) <= listed.index();
  }

  private static int slot(Table table, int namespace, long inode) {
    long part = table == Table.INODE ? inode >>> NEIGHBOR_BITS : ~inode;
    return (int) (((namespace * GOLDEN_RATIO + part) * GOLDEN_RATIO) >>> (Long.SIZE - SLOT_BITS));
  }
}
