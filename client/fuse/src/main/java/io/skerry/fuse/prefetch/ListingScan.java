package io.skerry.fuse.prefetch;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The files, or the directories, of one listing, and where programs are among them. They go by the
/// order of the listing, as `tar` and `grep` do, or by inode numbers, as `cp` does. Not for several
/// threads.
final class ListingScan {
  /// Who leaves out more between two entries would waste most of what is asked for.
  private static final int MAX_SKIPPED = 2;

  private final List<Entry> listed = new ArrayList<>();
  private final NavigableMap<Long, Entry> byInode = new TreeMap<>();
  private final BitSet reached = new BitSet();
  private final BitSet foreseen = new BitSet();
  private Entry last = new Entry("", 0, -1);
  private boolean byNumbers;

  /// @param place in the listing, among its kind
  record Entry(String name, long inode, int place) {}

  /// Does nothing for what is there already, under whatever name.
  void add(String name, long inode) {
    Entry entry = new Entry(name, inode, listed.size());
    if (byInode.putIfAbsent(inode, entry) == null) {
      listed.add(entry);
    }
  }

  int size() {
    return listed.size();
  }

  /// A program opens an entry; answers whether that is a step in order.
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

  /// Of so many that follow, those that were neither opened nor named here before.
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
    // A stream over the tail of a tree would count all of it first.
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
