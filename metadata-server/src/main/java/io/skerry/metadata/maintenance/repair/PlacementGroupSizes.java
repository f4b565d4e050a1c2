package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Estimates the size of each placement group in bytes by summing the chunk rows of all local data
/// groups, on demand and in bounded steps.
public final class PlacementGroupSizes {
  private static final int PAGE_SIZE = 8_192;
  private static final int PAGES_PER_STEP = 4;

  /// Minimum time for which a result is cached. The TTL is also at least ten times the scan
  /// duration.
  private static final long MIN_TTL_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int TTL_FACTOR = 10;

  private final LocalGroups groups;
  private Map<Integer, Long> partial = new HashMap<>();
  private Optional<Map<Integer, Long>> result = Optional.empty();
  private RowRange<Chunk> unscanned = Chunk.all();
  private int groupIndex;
  private long scanStartNanos;
  private long scanEndNanos;

  public PlacementGroupSizes(LocalGroups groups) {
    this.groups = groups;
  }

  /// Discards the result and any partial scan.
  public void reset() {
    result = Optional.empty();
    startScan();
  }

  private void startScan() {
    partial = new HashMap<>();
    unscanned = Chunk.all();
    groupIndex = 0;
    scanStartNanos = System.nanoTime();
  }

  /// Returns the cached sizes if they are fresh. Otherwise continues the scan and returns empty
  /// until it completes.
  public Optional<Map<Integer, Long>> step() {
    if (result.isPresent()) {
      long ttlNanos = Math.max(MIN_TTL_NANOS, TTL_FACTOR * (scanEndNanos - scanStartNanos));
      if (System.nanoTime() - scanEndNanos < ttlNanos) {
        return result;
      }
      reset();
    }
    List<GroupReplica> data = groups.data();
    for (int page = 0; page < PAGES_PER_STEP && groupIndex < data.size(); page++) {
      scanPage(data.get(groupIndex));
    }
    if (groupIndex == data.size()) {
      scanEndNanos = System.nanoTime();
      result = Optional.of(partial);
    }
    return result;
  }

  private void scanPage(GroupReplica group) {
    try (View view = group.appliedView()) {
      List<Chunk> page = view.scan(unscanned, PAGE_SIZE);
      page.forEach(chunk -> partial.merge(chunk.pg(), (long) chunk.length(), Long::sum));
      if (page.size() < PAGE_SIZE) {
        groupIndex++;
        unscanned = Chunk.all();
      } else {
        unscanned = unscanned.after(page.getLast().key());
      }
    }
  }
}
