package io.skerry.storage.scrub;

import io.skerry.storage.chunk.ChunkKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Tracks the local replicas that failed verification. Each is reported periodically to the leader
/// of its metadata group until it is replaced, deleted or verified successfully. Not persisted: the
/// leader stores what was reported, and scrubbing finds the rest again. Thread-safe.
public final class CorruptReplicas {
  private static final int MAX_ENTRIES = 4_096;
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Delay before a corrupt replica is verified again, in case the read error was transient.
  private static final long RECHECK_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

  private final LongSupplier nanoClock;
  private final Map<ChunkKey, ReplicaState> replicas = new LinkedHashMap<>();
  private final Set<ChunkKey> suspects = new LinkedHashSet<>();

  /// @param reported whether a leader has acknowledged the report
  private record ReplicaState(long readAtNanos, boolean reported, long reportedAtNanos) {}

  /// @param nanoClock a monotonic clock
  public CorruptReplicas(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Records a corrupt replica. If the table is full, evicts one that has already been reported.
  ///
  /// @return whether the replica was newly added
  public synchronized boolean add(ChunkKey key) {
    long now = nanoClock.getAsLong();
    ReplicaState existing = replicas.get(key);
    if (existing == null && !ensureCapacity()) {
      return false;
    }
    replicas.put(
        key,
        existing == null
            ? new ReplicaState(now, false, now)
            : new ReplicaState(now, existing.reported(), existing.reportedAtNanos()));
    return existing == null;
  }

  /// Returns whether another entry fits, evicting a reported one if necessary.
  synchronized boolean ensureCapacity() {
    if (replicas.size() < MAX_ENTRIES) {
      return true;
    }
    Iterator<ReplicaState> oldest = replicas.values().iterator();
    while (oldest.hasNext()) {
      if (oldest.next().reported()) {
        oldest.remove();
        return true;
      }
    }
    return false;
  }

  /// Removes a replica that was verified successfully, replaced or deleted.
  public synchronized void remove(ChunkKey key) {
    replicas.remove(key);
  }

  /// Returns whether the replica failed verification so recently that reading it again is
  /// pointless.
  public synchronized boolean isKnownCorrupt(ChunkKey key) {
    ReplicaState state = replicas.get(key);
    return state != null && isRecent(state);
  }

  private boolean isRecent(ReplicaState state) {
    return nanoClock.getAsLong() - state.readAtNanos() < RECHECK_INTERVAL_NANOS;
  }

  /// Returns a replica that is due to be verified again.
  synchronized Optional<ChunkKey> nextToRecheck() {
    return replicas.entrySet().stream()
        .filter(entry -> !isRecent(entry.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /// Returns up to `max` replicas of a metadata group that are due to be reported.
  public synchronized List<ChunkKey> dueReports(int group, int max) {
    long now = nanoClock.getAsLong();
    Predicate<ReplicaState> due =
        state -> !state.reported() || now - state.reportedAtNanos() >= REPORT_INTERVAL_NANOS;
    return replicas.entrySet().stream()
        .filter(entry -> entry.getKey().chunk().group() == group && due.test(entry.getValue()))
        .limit(max)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Records that the leader has acknowledged these reports.
  public synchronized void markReported(List<ChunkKey> keys) {
    long now = nanoClock.getAsLong();
    keys.forEach(key ->
        replicas.computeIfPresent(
            key, (k, state) -> new ReplicaState(state.readAtNanos(), true, now)));
  }

  /// Records a suspect replica whose checksums are valid. Only the leader has the digest that shows
  /// whether it was forged.
  synchronized void addSuspect(ChunkKey key) {
    if (suspects.size() < MAX_ENTRIES && !replicas.containsKey(key)) {
      suspects.add(key);
    }
  }

  /// Returns up to `max` suspect replicas of a metadata group.
  public synchronized List<ChunkKey> suspects(int group, int max) {
    return suspects.stream().filter(key -> key.chunk().group() == group).limit(max).toList();
  }

  /// Removes suspects that the leader has received.
  public synchronized void removeSuspects(List<ChunkKey> keys) {
    keys.forEach(suspects::remove);
  }

  synchronized boolean allReported() {
    return replicas.values().stream().allMatch(ReplicaState::reported);
  }

  synchronized List<ChunkKey> all() {
    return List.copyOf(replicas.keySet());
  }

  public synchronized int size() {
    return replicas.size();
  }

  /// Describes up to `max` corrupt replicas for the health endpoint.
  public synchronized List<String> describe(int max) {
    return replicas.keySet().stream().limit(max).map(ChunkKey::toString).toList();
  }
}
