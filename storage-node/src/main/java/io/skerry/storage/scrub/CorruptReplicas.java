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

/// Tracks the local replicas that failed verification. Each is reported periodically to the leader
/// of its metadata group until it is replaced, deleted or verified successfully. Not persisted: the
/// leader stores what was reported, and scrubbing finds the rest again. Thread-safe.
public final class CorruptReplicas {
  private static final int MAX_KEPT = 4_096;
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Delay before a corrupt replica is verified again, in case the read error was transient.
  private static final long BELIEVED_NANOS = TimeUnit.HOURS.toNanos(1);

  private final LongSupplier nanoClock;
  private final Map<ChunkKey, Copy> replicas = new LinkedHashMap<>();

  /// @param reported whether a leader has acknowledged the report
  private record Copy(long readAtNanos, boolean told, long toldAtNanos) {}

  /// @param nanoClock a monotonic clock
  public CorruptReplicas(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Records a corrupt replica. If the table is full, evicts one that has already been reported.
  ///
  /// @return whether the replica was newly added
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

  /// Returns whether another entry fits, evicting a reported one if necessary.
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

  /// Removes a replica that was verified successfully, replaced or deleted.
  public synchronized void gone(ChunkKey key) {
    replicas.remove(key);
  }

  /// Returns whether the replica failed verification so recently that reading it again is
  /// pointless.
  public synchronized boolean known(ChunkKey key) {
    Copy copy = replicas.get(key);
    return copy != null && believed(copy);
  }

  private boolean believed(Copy copy) {
    return nanoClock.getAsLong() - copy.readAtNanos() < BELIEVED_NANOS;
  }

  /// Returns a replica that is due to be verified again.
  synchronized Optional<ChunkKey> unsure() {
    return replicas.entrySet().stream()
        .filter(entry -> !believed(entry.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /// Returns up to `max` replicas of a metadata group that are due to be reported.
  public synchronized List<ChunkKey> news(int group, int max) {
    long now = nanoClock.getAsLong();
    Predicate<Copy> due = copy -> !copy.told() || now - copy.toldAtNanos() >= REPEAT_NANOS;
    return replicas.entrySet().stream()
        .filter(entry -> entry.getKey().chunk().group() == group && due.test(entry.getValue()))
        .limit(max)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Records that the leader has acknowledged these reports.
  public synchronized void told(List<ChunkKey> reported) {
    long now = nanoClock.getAsLong();
    reported.forEach(
        key ->
            replicas.computeIfPresent(key, (k, copy) -> new Copy(copy.readAtNanos(), true, now)));
  }

  synchronized boolean allTold() {
    return replicas.values().stream().allMatch(Copy::told);
  }

  synchronized List<ChunkKey> all() {
    return List.copyOf(replicas.keySet());
  }

  public synchronized int size() {
    return replicas.size();
  }

  /// Describes up to `max` corrupt replicas for the health endpoint.
  public synchronized List<String> named(int max) {
    List<String> names = new ArrayList<>();
    replicas.keySet().stream().limit(max).map(ChunkKey::toString).forEach(names::add);
    return names;
  }
}
