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

/// Who of a group's workers compacts which area of a file now, in the leader's memory. It need not
/// outlive the leader: of two workers that write the same stretch again one finds it changed. Goes
/// round through the marked areas, so that one that cannot be compacted never hides the rest.
public final class CompactionScheduler {
  /// A worker that has not finished by then is taken for lost.
  public static final Duration LEASE = Duration.ofSeconds(60);

  /// An area where somebody writes is left alone for so long after the last change ...
  private static final long REST_MILLIS = 10_000;

  /// ... or until so many pieces have come.
  private static final int PIECES_BUSY = 1_024;

  /// After a change that came in between.
  private static final long PAUSE_MILLIS = 1_000;

  private static final int PAGE = 512;
  private static final int MAX_PAGES = 8;
  private static final int MAX_TRIES = 5;

  /// An area that no worker can do is left for longer each time, some hours in the end.
  private static final int MAX_DOUBLINGS = 8;

  /// What is remembered of areas; the oldest go, which costs a try.
  private static final int MAX_KNOWN = 10_000;

  private final Map<RowKey<CompactionCandidate>, Lease> leases = new HashMap<>();
  private final ScanRoundLimit round = new ScanRoundLimit();
  private Optional<RowKey<CompactionCandidate>> last = Optional.empty();
  private int turn;

  /// @param untilMillis nobody else gets the area before
  /// @param tries in which somebody has come in between, more than those that went well
  /// @param lost workers that took it and did not finish, one after the other
  private record Lease(long untilMillis, int tries, int lost) {}

  /// Whether there is something to do.
  public boolean waiting(StateReader state, long nowMillis) {
    return find(state, nowMillis).isPresent();
  }

  /// The next area, which is the caller's until its lease ends.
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
      return behind; // or the search has stopped midway, and goes on there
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

  /// What a worker should do at once of a stretch: the less, the more often somebody has written in
  /// between, so that even where somebody always writes there is an end; and each time another
  /// part, so that a place that is always written to does not keep the rest in pieces.
  public synchronized CompactionRange part(CompactionCandidate area, CompactionRange whole) {
    int extents = CompactionRange.MAX_EXTENTS >> tries(area);
    int size = whole.extents().size();
    if (extents >= size) {
      return whole;
    }
    int from = Math.floorMod(turn++ * extents, size - extents + 1);
    return new CompactionRange(whole.extents().subList(from, from + extents));
  }

  /// The area is free again.
  ///
  /// @param changed whether somebody has written in between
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
