package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Estimates the size of each placement group in bytes by summing the chunk rows of all local data
/// groups, on demand and in bounded steps.
public final class PlacementGroupSizes {
  private static final int PAGE = 8_192;
  private static final int PAGES = 4;

  /// Minimum time for which a result is cached. The TTL is also at least ten times the scan
  /// duration.
  private static final long GOOD_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int GOOD_TIMES = 10;

  private final LocalGroups groups;
  private Map<Integer, Long> counting = new HashMap<>();
  private Optional<Map<Integer, Long>> counted = Optional.empty();
  private RowRange<Chunk> rest = Chunk.all();
  private int replica;
  private long beganNanos;
  private long endedNanos;

  public PlacementGroupSizes(LocalGroups groups) {
    this.groups = groups;
  }

  /// Discards the result and any partial scan.
  public void forget() {
    counted = Optional.empty();
    begin();
  }

  private void begin() {
    counting = new HashMap<>();
    rest = Chunk.all();
    replica = 0;
    beganNanos = System.nanoTime();
  }

  /// Returns the cached sizes if they are fresh. Otherwise continues the scan and returns empty
  /// until it completes.
  public Optional<Map<Integer, Long>> step() {
    if (counted.isPresent()) {
      long good = Math.max(GOOD_NANOS, GOOD_TIMES * (endedNanos - beganNanos));
      if (System.nanoTime() - endedNanos < good) {
        return counted;
      }
      forget();
    }
    List<GroupReplica> data = groups.data();
    for (int page = 0; page < PAGES && replica < data.size(); page++) {
      count(data.get(replica));
    }
    if (replica == data.size()) {
      endedNanos = System.nanoTime();
      counted = Optional.of(counting);
    }
    return counted;
  }

  private void count(GroupReplica of) {
    try (View view = of.appliedView()) {
      List<Chunk> page = view.scan(rest, PAGE);
      page.forEach(chunk -> counting.merge(chunk.pg(), (long) chunk.length(), Long::sum));
      if (page.size() < PAGE) {
        replica++;
        rest = Chunk.all();
      } else {
        rest = rest.after(page.get(page.size() - 1).key());
      }
    }
  }
}
