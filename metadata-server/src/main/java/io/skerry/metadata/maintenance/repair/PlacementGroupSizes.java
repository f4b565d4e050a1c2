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

/// How many bytes each placement group has, about: added up from the chunk rows of all data groups
/// here, in bounded steps and only when somebody asks.
public final class PlacementGroupSizes {
  private static final int PAGE = 8_192;
  private static final int PAGES = 4;

  /// Sums are good for this long, or for ten times as long as it took to make them.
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

  /// Forgets everything; the next step begins anew.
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

  /// The sums, if they are new enough; otherwise counts further.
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
