package io.skerry.metadata.maintenance.compaction;

import io.skerry.metadata.group.ScanRoundLimit;
import io.skerry.metadata.model.CompactionCandidate;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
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
  private static final long REST_MILLIS = 10_000;

  /// A range with this many new extents is compacted without waiting for the quiet period.
  private static final int PIECES_BUSY = 1_024;

  /// Retry delay after a conflicting write.
  private static final long PAUSE_MILLIS = 1_000;

  private static final int PAGE = 512;
  private static final int MAX_PAGES = 8;
  private static final int MAX_TRIES = 5;

  /// The lease doubles with each abandoned attempt, up to a few hours.
  private static final int MAX_DOUBLINGS = 8;

  /// Number of tracked ranges at which expired leases are evicted. Eviction loses only their retry
  /// history.
  private static final int MAX_KNOWN = 10_000;

  private final Map<RowKey<CompactionCandidate>, Lease> leases = new HashMap<>();
  private final ScanRoundLimit round = new ScanRoundLimit();
  private Optional<RowKey<CompactionCandidate>> last = Optional.empty();
  private int turn;

  /// @param untilMillis time before which the range is not assigned again
  /// @param conflicts number of attempts that conflicted with a write, minus successful attempts
  /// @param abandoned number of consecutive assignments that were not completed
  private record Lease(long untilMillis, int tries, int lost) {}

  public boolean waiting(StateReader state, long nowMillis) {
    return find(state, nowMillis).isPresent();
  }

  /// Leases the next due candidate to the caller.
  public synchronized Optional<CompactionCandidate> take(StateReader state, long nowMillis) {
    Optional<CompactionCandidate> area = find(state, nowMillis);
    area.ifPresent(
        mark -> {
          if (last.filter(key -> mark.key().compareTo(key) <= 0).isPresent()) {
            round.ended();
          }
          last = round.step() ? Optional.empty() : Optional.of(mark.key());
          if (leases.size() >= MAX_KNOWN) {
            leases.values().removeIf(lease -> lease.untilMillis() <= nowMillis);
          }
          Lease before = leases.getOrDefault(mark.key(), new Lease(0, 0, 0));
          long millis = LEASE.toMillis() << Math.min(MAX_DOUBLINGS, before.lost());
          leases.put(mark.key(), new Lease(nowMillis + millis, before.tries(), before.lost() + 1));
        });
    return area;
  }

  private int tries(CompactionCandidate area) {
    Lease before = leases.get(area.key());
    return before == null ? 0 : before.tries();
  }

  private synchronized Optional<CompactionCandidate> find(StateReader state, long nowMillis) {
    Optional<RowKey<CompactionCandidate>> from = last;
    Optional<CompactionCandidate> behind =
        from.flatMap(key -> find(state, CompactionCandidate.all().after(key), nowMillis));
    if (behind.isPresent() || !last.equals(from)) {
      return behind; // if empty, the scan hit its page limit and resumes there next time
    }
    return find(state, CompactionCandidate.all(), nowMillis);
  }

  private Optional<CompactionCandidate> find(
      StateReader state, RowRange<CompactionCandidate> from, long nowMillis) {
    RowRange<CompactionCandidate> rest = from;
    for (int i = 0; i < MAX_PAGES; i++) {
      List<CompactionCandidate> page = state.scan(rest, PAGE);
      Optional<CompactionCandidate> due =
          page.stream().filter(area -> due(area, nowMillis) && free(area, nowMillis)).findFirst();
      if (due.isPresent() || page.size() < PAGE) {
        return due;
      }
      rest = rest.after(page.get(page.size() - 1).key());
    }
    last = Optional.of(new RowKey<>(rest.table(), rest.from()));
    return Optional.empty();
  }

  private static boolean due(CompactionCandidate area, long nowMillis) {
    return area.pieces() >= PIECES_BUSY || Math.abs(nowMillis - area.grownMillis()) >= REST_MILLIS;
  }

  private boolean free(CompactionCandidate area, long nowMillis) {
    Lease lease = leases.get(area.key());
    return lease == null || lease.untilMillis() <= nowMillis;
  }

  /// Selects the part of a range to compact in one attempt. The part is halved with each conflict,
  /// so that compaction progresses under constant writes. Its position rotates, so that a hot spot
  /// does not keep the rest fragmented.
  public synchronized CompactionRange part(CompactionCandidate area, CompactionRange whole) {
    int extents = CompactionRange.MAX_EXTENTS >> tries(area);
    int size = whole.extents().size();
    if (extents >= size) {
      return whole;
    }
    int from = Math.floorMod(turn++ * extents, size - extents + 1);
    return new CompactionRange(whole.extents().subList(from, from + extents));
  }

  /// Releases the lease.
  ///
  /// @param changed whether a concurrent write invalidated the attempt
  public synchronized void finished(
      RowKey<CompactionCandidate> area, boolean changed, long nowMillis) {
    Lease lease = leases.remove(area);
    int tries = lease == null ? 0 : lease.tries();
    if (changed) {
      leases.put(area, new Lease(nowMillis + PAUSE_MILLIS, Math.min(MAX_TRIES, tries + 1), 0));
    } else if (tries > 0) {
      leases.put(area, new Lease(nowMillis, tries - 1, 0));
    }
  }
}
