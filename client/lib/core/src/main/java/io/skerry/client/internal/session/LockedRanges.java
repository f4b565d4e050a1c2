package io.skerry.client.internal.session;

import java.util.List;
import java.util.TreeMap;

/// The byte ranges that one owner has locked, according to local state. Both ends are inclusive.
final class LockedRanges {
  private final TreeMap<Long, Long> endsByStart = new TreeMap<>();

  void add(long first, long last) {
    remove(first, last);
    endsByStart.put(first, last);
  }

  void remove(long first, long last) {
    Long before = endsByStart.floorKey(first);
    for (Long from :
        List.copyOf(
            endsByStart.subMap(before == null ? first : before, true, last, true).keySet())) {
      long to = endsByStart.getOrDefault(from, from);
      if (to >= first) {
        endsByStart.remove(from);
        if (from < first) {
          endsByStart.put(from, first - 1);
        }
        if (to > last) {
          endsByStart.put(last + 1, to);
        }
      }
    }
  }

  boolean isEmpty() {
    return endsByStart.isEmpty();
  }
}
