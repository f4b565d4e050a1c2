package io.skerry.fuse.prefetch;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Tracks a scan over either the files or the subdirectories of one listing. Detects listing order
/// (`tar`, `grep`) and inode order (`cp`). Not thread-safe.
final class ListingScan {
  /// A scan that skips more entries at a time would waste most prefetches.
  private static final int MAX_SKIPPED = 2;

  private final List<Entry> listed = new ArrayList<>();
  private final NavigableMap<Long, Entry> byInode = new TreeMap<>();
  private final BitSet opened = new BitSet();
  private final BitSet predicted = new BitSet();
  private Entry last = new Entry("", 0, -1);
  private boolean inodeOrder;

  /// @param index position among the listed entries of the same type
  record Entry(String name, long inode, int index) {}

  /// Adds an entry unless its inode is already present.
  void add(String name, long inode) {
    Entry entry = new Entry(name, inode, listed.size());
    if (byInode.putIfAbsent(inode, entry) == null) {
      listed.add(entry);
    }
  }

  int size() {
    return listed.size();
  }

  /// Records an open and returns whether it continues the scan.
  boolean recordOpen(long inode) {
    Entry entry = byInode.get(inode);
    if (entry == null || opened.get(entry.index())) {
      return false;
    }
    int skipped = skipped(entry, inodeOrder);
    int skippedInOtherOrder = skipped(entry, !inodeOrder);
    if (skippedInOtherOrder < skipped) {
      inodeOrder = !inodeOrder;
    }
    opened.set(entry.index());
    last = entry;
    return Math.min(skipped, skippedInOtherOrder) <= MAX_SKIPPED || predicted.get(entry.index());
  }

  /// Returns those of the next `depth` entries that have not yet been opened or predicted.
  ///
  /// @param minBatch fewer entries are held back, unless the listing ends with them
  List<Entry> predict(int depth, int minBatch) {
    List<Entry> ahead = following(inodeOrder, depth);
    List<Entry> next =
        ahead.stream()
            .filter(entry -> !opened.get(entry.index()) && !predicted.get(entry.index()))
            .toList();
    if (next.size() < minBatch && ahead.size() == depth) {
      return List.of();
    }
    next.forEach(entry -> predicted.set(entry.index()));
    return next;
  }

  private int skipped(Entry entry, boolean useInodeOrder) {
    int skipped = following(useInodeOrder, MAX_SKIPPED + 1).indexOf(entry);
    return skipped < 0 ? Integer.MAX_VALUE : skipped;
  }

  private List<Entry> following(boolean useInodeOrder, int count) {
    // Avoid a stream here: it would first count the whole tail map.
    Iterator<Entry> iterator =
        useInodeOrder
            ? byInode.tailMap(last.inode(), false).values().iterator()
            : listed.listIterator(last.index() + 1);
    List<Entry> result = new ArrayList<>();
    while (result.size() < count && iterator.hasNext()) {
      result.add(iterator.next());
    }
    return result;
  }
}
