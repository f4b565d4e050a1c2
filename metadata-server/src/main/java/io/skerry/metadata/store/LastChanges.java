package io.skerry.metadata.store;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.state.ListingDependencies;
import io.skerry.proto.types.InodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/// Which entry of the log has last changed the names of a directory, or an inode (ADR 0114). Many
/// share a slot, so it may name a later entry, never an earlier one. One thread adds, any may ask.
final class LastChanges {
  /// A quarter of a mebibyte.
  private static final int SLOT_BITS = 15;

  /// Inodes that follow each other share a slot: those of a directory then take few.
  private static final int NEIGHBOUR_BITS = 6;

  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private final AtomicLongArray slots = new AtomicLongArray(1 << SLOT_BITS);
  private volatile long anything;

  /// Nothing is known of entries up to this one.
  void beginAfter(long index) {
    anything = index;
  }

  /// The changes of one entry, before any view shows it.
  void add(long index, List<EncodedChange> changes) {
    for (EncodedChange change : changes) {
      if (change.table() != Table.DENTRY && change.table() != Table.INODE) {
        continue;
      }
      if (change.range() || change.key().length < Integer.BYTES + Long.BYTES) {
        beginAfter(index);
      } else {
        ByteBuffer key = ByteBuffer.wrap(change.key());
        slots.setRelease(slot(change.table(), key.getInt(), key.getLong()), index);
      }
    }
  }

  /// Whether no later entry has changed any of it.
  boolean noneAfter(ListingDependencies listed) {
    long last = slots.get(slot(Table.DENTRY, listed.namespace(), listed.directory().value()));
    for (InodeId child : listed.children()) {
      last = Math.max(last, slots.get(slot(Table.INODE, listed.namespace(), child.value())));
    }
    return Math.max(last, anything) <= listed.index();
  }

  private static int slot(Table table, int namespace, long inode) {
    long part = table == Table.INODE ? inode >>> NEIGHBOUR_BITS : ~inode;
    return (int) (((namespace * GOLDEN + part) * GOLDEN) >>> (Long.SIZE - SLOT_BITS));
  }
}
