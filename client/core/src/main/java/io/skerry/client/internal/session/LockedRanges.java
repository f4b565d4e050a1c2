package io.skerry.client.internal.session;

import java.util.List;
import java.util.TreeMap;

/// The byte ranges that one owner has locked, according to local state. Both ends are inclusive.
final class LockedRanges {
  private final TreeMap<Long, Long> lasts = new TreeMap<>();

  void add(long first, long last) {
    remove(first, last);
    lasts.put(first, last);
  }

  void remove(long first, long last) {
    Long before = lasts.floorKey(first);
    for (Long from :
        List.copyOf(lasts.subMap(before == null ? first : before, true, last, true).keySet())) {
      long to = lasts.getOrDefault(from, from);
      if (to >= first) {
        lasts.remove(from);
        if (from < first) {
          lasts.put(from, first - 1);
        }
        if (to > last) {
          lasts.put(last + 1, to);
        }
      }
    }
  }

  boolean isEmpty() {
    return lasts.isEmpty();
  }
}
