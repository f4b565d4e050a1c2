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
  private final BitSet reached = new BitSet();
  private final BitSet foreseen = new BitSet();
  private Entry last = new Entry("", 0, -1);
  private boolean byNumbers;

  /// @param index position among the listed entries of the same type
  record Entry(String name, long inode, int place) {}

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
  boolean reach(long inode) {
    Entry entry = byInode.get(inode);
    if (entry == null || reached.get(entry.place())) {
      return false;
    }
    int skipped = skipped(entry, byNumbers);
    int otherwise = skipped(entry, !byNumbers);
    if (otherwise < skipped) {
      byNumbers = !byNumbers;
    }
    reached.set(entry.place());
    last = entry;
    return Math.min(skipped, otherwise) <= MAX_SKIPPED || foreseen.get(entry.place());
  }

  /// Returns those of the next `depth` entries that have not yet been opened or predicted.
  List<Entry> next(int width) {
    List<Entry> next =
        following(byNumbers, width).stream()
            .filter(entry -> !reached.get(entry.place()) && !foreseen.get(entry.place()))
            .toList();
    next.forEach(entry -> foreseen.set(entry.place()));
    return next;
  }

  private int skipped(Entry entry, boolean numbers) {
    int skipped = following(numbers, MAX_SKIPPED + 1).indexOf(entry);
    return skipped < 0 ? Integer.MAX_VALUE : skipped;
  }

  private List<Entry> following(boolean numbers, int count) {
    // Avoid a stream here: it would first count the whole tail map.
    Iterator<Entry> all =
        numbers
            ? byInode.tailMap(last.inode(), false).values().iterator()
            : listed.listIterator(last.place() + 1);
    List<Entry> some = new ArrayList<>();
    while (some.size() < count && all.hasNext()) {
      some.add(all.next());
    }
    return some;
  }
}
