package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Garbage;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Numbers the committed chunks that go, in each placement group, and knows up to which of them
/// nodes may have been told to delete: until its grace is over, a chunk is where it was.
final class RemovalTracker {
  private static final long MILLIS_PER_SECOND = 1_000;

  private final Map<Integer, Long> counts = new HashMap<>();
  private final Map<Integer, Long> deletable = new HashMap<>();

  /// By the second in which a grace ends, the last such chunk of each placement group.
  private final NavigableMap<Long, Map<Integer, Long>> waiting = new TreeMap<>();

  /// @param garbage what has become of the chunk; empty if it is deleted already
  void add(int pg, Optional<Garbage> garbage) {
    long second = garbage.map(Garbage::notBeforeMillis).orElse(0L) / MILLIS_PER_SECOND;
    waiting
        .computeIfAbsent(second, any -> new HashMap<>())
        .put(pg, counts.merge(pg, 1L, Long::sum));
  }

  void passTime(long nowMillis) {
    Map<Long, Map<Integer, Long>> over = waiting.headMap(nowMillis / MILLIS_PER_SECOND, true);
    over.values().forEach(last -> last.forEach((pg, n) -> deletable.merge(pg, n, Math::max)));
    over.clear();
  }

  /// How many have gone so far.
  long count(int pg) {
    return counts.getOrDefault(pg, 0L);
  }

  /// Whether one that went after so many may have been deleted.
  boolean deletableAfter(int pg, long count) {
    return deletable.getOrDefault(pg, 0L) > count;
  }
}
