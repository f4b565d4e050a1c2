package io.skerry.client.internal.write;

import java.util.Map;
import java.util.TreeMap;

/// The byte ranges written since the last commit. Adjacent ranges are merged, so sequential writes
/// use one entry.
final class WrittenRanges {
  private final TreeMap<Long, Long> ends = new TreeMap<>();

  boolean overlaps(long start, long end) {
    Map.Entry<Long, Long> before = ends.lowerEntry(end);
    return before != null && before.getValue() > start && start < end;
  }

  /// Adds a range, which must not overlap an existing one.
  void add(long start, long end) {
    if (start == end) {
      return;
    }
    long from = start;
    long to = end;
    Map.Entry<Long, Long> before = ends.floorEntry(start);
    if (before != null && before.getValue() == start) {
      from = before.getKey();
    }
    Long nextEnd = ends.remove(end);
    if (nextEnd != null) {
      to = nextEnd;
    }
    ends.put(from, to);
  }

  /// Returns the end of the last range, or 0 if there is none.
  long end() {
    Map.Entry<Long, Long> last = ends.lastEntry();
    return last == null ? 0 : last.getValue();
  }

  boolean isEmpty() {
    return ends.isEmpty();
  }

  void clear() {
    ends.clear();
  }
}
