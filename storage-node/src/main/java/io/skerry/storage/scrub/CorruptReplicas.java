package io.skerry.storage.scrub;

import io.skerry.storage.chunk.ChunkKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Copies on this node that it has read and found damaged. The leader of the group that owns the
/// chunk is told, and told again, until the copy is replaced, deleted or found to be good. In
/// memory only: what a leader knows is in its rows, and what it does not know is found again.
public final class CorruptReplicas {
  private static final int MAX_KEPT = 4_096;
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// For so long a damaged copy is not read again, to see whether it was only the reading.
  private static final long BELIEVED_NANOS = TimeUnit.HOURS.toNanos(1);

  private final LongSupplier nanoClock;
  private final Map<ChunkKey, Copy> replicas = new LinkedHashMap<>();

  /// @param told whether a leader has taken the report
  private record Copy(long readAtNanos, boolean told, long toldAtNanos) {}

  /// @param nanoClock monotonic
  public CorruptReplicas(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// A copy was read and is damaged. To make room, one goes of which a leader knows.
  ///
  /// @return whether that is new
  public synchronized boolean add(ChunkKey key) {
    long now = nanoClock.getAsLong();
    Copy known = replicas.get(key);
    if (known == null && !room()) {
      return false;
    }
    replicas.put(
        key,
        known == null
            ? new Copy(now, false, now)
            : new Copy(now, known.told(), known.toldAtNanos()));
    return known == null;
  }

  /// Whether one more can be remembered.
  synchronized boolean room() {
    if (replicas.size() < MAX_KEPT) {
      return true;
    }
    Iterator<Copy> oldest = replicas.values().iterator();
    while (oldest.hasNext()) {
      if (oldest.next().told()) {
        oldest.remove();
        return true;
      }
    }
    return false;
  }

  /// The copy is good, was replaced or is not here any more.
  public synchronized void gone(ChunkKey key) {
    replicas.remove(key);
  }

  /// Whether the copy was read and found damaged a short while ago: reading it again is no use.
  public synchronized boolean known(ChunkKey key) {
    Copy copy = replicas.get(key);
    return copy != null && believed(copy);
  }

  private boolean believed(Copy copy) {
    return nanoClock.getAsLong() - copy.readAtNanos() < BELIEVED_NANOS;
  }

  /// One that should be read again: it may be good, or not here any more.
  synchronized Optional<ChunkKey> unsure() {
    return replicas.entrySet().stream()
        .filter(entry -> !believed(entry.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /// What a metadata group is to be told now of its chunks.
  public synchronized List<ChunkKey> news(int group, int max) {
    long now = nanoClock.getAsLong();
    Predicate<Copy> due = copy -> !copy.told() || now - copy.toldAtNanos() >= REPEAT_NANOS;
    return replicas.entrySet().stream()
        .filter(entry -> entry.getKey().chunk().group() == group && due.test(entry.getValue()))
        .limit(max)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The leader has taken the report.
  public synchronized void told(List<ChunkKey> reported) {
    long now = nanoClock.getAsLong();
    reported.forEach(
        key ->
            replicas.computeIfPresent(key, (k, copy) -> new Copy(copy.readAtNanos(), true, now)));
  }

  /// Whether a leader knows of each.
  synchronized boolean allTold() {
    return replicas.values().stream().allMatch(Copy::told);
  }

  synchronized List<ChunkKey> all() {
    return List.copyOf(replicas.keySet());
  }

  public synchronized int size() {
    return replicas.size();
  }

  /// Some of them, for people.
  public synchronized List<String> named(int max) {
    List<String> names = new ArrayList<>();
    replicas.keySet().stream().limit(max).map(ChunkKey::toString).forEach(names::add);
    return names;
  }
}
