package io.skerry.metadata.maintenance.compaction;

import io.skerry.metadata.group.ScanRoundLimit;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.CompactionCandidate;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.state.StateReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Leases fragmented file ranges to workers for compaction. Candidates are visited round-robin, so
/// that one that keeps failing does not starve the others. Thread-safe.
///
/// Leases exist only in the leader's memory. Losing them is safe: if two workers rewrite the same
/// range, the second commit detects the conflict.
public final class CompactionScheduler {
  /// A worker that has not finished within this time is assumed to have failed.
  public static final Duration LEASE = Duration.ofSeconds(60);

  /// A range is compacted only after this long without writes.
  private static final long QUIET_PERIOD_MILLIS = 10_000;

  /// A range with this many new extents is compacted without waiting for the quiet period.
  private static final int URGENT_EXTENTS = 1_024;

  /// Retry delay after a conflicting write.
  private static final long RETRY_DELAY_MILLIS = 1_000;

  private static final int PAGE_SIZE = 512;
  private static final int MAX_PAGES = 8;
  private static final int MAX_CONFLICTS = 5;

  /// The lease doubles with each abandoned attempt, up to a few hours.
  private static final int MAX_DOUBLINGS = 8;

  /// Number of tracked ranges at which expired leases are evicted. Eviction loses only their retry
  /// history.
  private static final int MAX_TRACKED = 10_000;

  private final Map<RowKey<CompactionCandidate>, Lease> leases = new HashMap<>();
  private final ScanRoundLimit round = new ScanRoundLimit();
  private Optional<RowKey<CompactionCandidate>> cursor = Optional.empty();
  private int rotation;

  /// @param untilMillis time before which the range is not assigned again
  /// @param conflictCount number of attempts that conflicted with a write, minus successful
  ///   attempts
  /// @param abandoned number of consecutive assignments that were not completed
  private record Lease(long untilMillis, int conflictCount, int abandoned) {}

  public boolean hasWork(StateReader state, long nowMillis) {
    return find(state, nowMillis).isPresent();
  }

  /// Leases the next due candidate to the caller.
  public synchronized Optional<CompactionCandidate> take(StateReader state, long nowMillis) {
    Optional<CompactionCandidate> candidate = find(state, nowMillis);
    candidate.ifPresent(chosen -> {
      if (cursor.filter(key -> chosen.key().compareTo(key) <= 0).isPresent()) {
        round.endRound();
      }
      cursor = round.step() ? Optional.empty() : Optional.of(chosen.key());
      if (leases.size() >= MAX_TRACKED) {
        leases.values().removeIf(lease -> lease.untilMillis() <= nowMillis);
      }
      Lease previous = leases.getOrDefault(chosen.key(), new Lease(0, 0, 0));
      long millis = LEASE.toMillis() << Math.min(MAX_DOUBLINGS, previous.abandoned());
      leases.put(
          chosen.key(),
          new Lease(nowMillis + millis, previous.conflictCount(), previous.abandoned() + 1));
    });
    return candidate;
  }

  private int conflictCount(CompactionCandidate candidate) {
    Lease previous = leases.get(candidate.key());
    return previous == null ? 0 : previous.conflictCount();
  }

  private synchronized Optional<CompactionCandidate> find(StateReader state, long nowMillis) {
    Optional<RowKey<CompactionCandidate>> from = cursor;
    Optional<CompactionCandidate> afterCursor =
        from.flatMap(key -> find(state, CompactionCandidate.all().after(key), nowMillis));
    if (afterCursor.isPresent() || !cursor.equals(from)) {
      return afterCursor; // if empty, the scan hit its page limit and resumes there next time
    }
    return find(state, CompactionCandidate.all(), nowMillis);
  }

  private Optional<CompactionCandidate> find(
      StateReader state, RowRange<CompactionCandidate> from, long nowMillis) {
    RowRange<CompactionCandidate> remaining = from;
    for (int i = 0; i < MAX_PAGES; i++) {
      List<CompactionCandidate> page = state.scan(remaining, PAGE_SIZE);
      Optional<CompactionCandidate> due =
          page.stream()
              .filter(candidate -> isDue(candidate, nowMillis) && isUnleased(candidate, nowMillis))
              .findFirst();
      if (due.isPresent() || page.size() < PAGE_SIZE) {
        return due;
      }
      remaining = remaining.after(page.getLast().key());
    }
    cursor = Optional.of(new RowKey<>(remaining.table(), remaining.from()));
    return Optional.empty();
  }

  private static boolean isDue(CompactionCandidate candidate, long nowMillis) {
    return candidate.newExtents() >= URGENT_EXTENTS
        || Math.abs(nowMillis - candidate.lastWriteMillis()) >= QUIET_PERIOD_MILLIS;
  }

  private boolean isUnleased(CompactionCandidate candidate, long nowMillis) {
    Lease lease = leases.get(candidate.key());
    return lease == null || lease.untilMillis() <= nowMillis;
  }

  /// Selects the part of a range to compact in one attempt. The part is halved with each conflict,
  /// so that compaction progresses under constant writes. Its position rotates, so that a hot spot
  /// does not keep the rest fragmented.
  public synchronized CompactionRange selectSubrange(
      CompactionCandidate candidate, CompactionRange range) {
    int extents = CompactionRange.MAX_EXTENTS >> conflictCount(candidate);
    int size = range.extents().size();
    if (extents >= size) {
      return range;
    }
    int from = Math.floorMod(rotation++ * extents, size - extents + 1);
    return new CompactionRange(range.extents().subList(from, from + extents));
  }

  /// Releases the lease.
  ///
  /// @param changed whether a concurrent write invalidated the attempt
  public synchronized void release(
      RowKey<CompactionCandidate> candidate, boolean changed, long nowMillis) {
    Lease lease = leases.remove(candidate);
    int conflicts = lease == null ? 0 : lease.conflictCount();
    if (changed) {
      leases.put(
          candidate,
          new Lease(nowMillis + RETRY_DELAY_MILLIS, Math.min(MAX_CONFLICTS, conflicts + 1), 0));
    } else if (conflicts > 0) {
      leases.put(candidate, new Lease(nowMillis, conflicts - 1, 0));
    }
  }
}
