package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.chunk.Garbage;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Assigns per-placement-group sequence numbers to removed chunks, and tracks the highest one that
/// nodes may have been told to delete. A chunk stays on its nodes until its grace period ends.
final class RemovalTracker {
  private static final long MILLIS_PER_SECOND = 1_000;

  private final Map<Integer, Long> counts = new HashMap<>();
  private final Map<Integer, Long> deletable = new HashMap<>();

  /// Maps the second in which grace periods end to the highest sequence number per placement group.
  private final NavigableMap<Long, Map<Integer, Long>> inGracePeriod = new TreeMap<>();

  /// @param garbage the chunk's garbage row; empty if the chunk has already been deleted
  void add(int pg, Optional<Garbage> garbage) {
    long second = garbage.map(Garbage::notBeforeMillis).orElse(0L) / MILLIS_PER_SECOND;
    inGracePeriod
        .computeIfAbsent(second, any -> new HashMap<>())
        .put(pg, counts.merge(pg, 1L, Long::sum));
  }

  void advanceTime(long nowMillis) {
    Map<Long, Map<Integer, Long>> expired =
        inGracePeriod.headMap(nowMillis / MILLIS_PER_SECOND, true);
    expired.values().forEach(last -> last.forEach((pg, n) -> deletable.merge(pg, n, Math::max)));
    expired.clear();
  }

  /// Returns the number of removals so far.
  long count(int pg) {
    return counts.getOrDefault(pg, 0L);
  }

  /// Returns whether a chunk removed after the first `count` may already have been deleted.
  boolean deletableAfter(int pg, long count) {
    return deletable.getOrDefault(pg, 0L) > count;
  }
}
