package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.ReconcileStripes;
import io.skerry.metadata.command.erasure.RemoveStripes;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.maintenance.repair.PlacementGroupSizes;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.placement.Stripes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes stripes whose erasure scheme no namespace uses any more, and removes them once they are
/// empty (ADR 0144). Runs on the root group leader.
public final class StripeMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(StripeMonitor.class);

  /// Minimum delay between scans. The delay is also at least 20 times the duration of the last
  /// scan.
  private static final long REST_NANOS = Duration.ofSeconds(3).toNanos();

  private static final int REST_TIMES = 20;

  private final LocalGroups groups;
  private final RootGroupCache directory;
  private final PlacementGroupSizes sizes;

  /// Latest root group index at which all stripes were open and in use.
  private long idleAtIndex = -1;

  /// Stripes that were closed in every data group before the scan began, so they can only shrink.
  private List<List<PlacementGroup>> counting = List.of();

  private long beganNanos;
  private long nextNanos = System.nanoTime();

  public StripeMonitor(LocalGroups groups, RootGroupCache directory) {
    this.groups = groups;
    this.directory = directory;
    this.sizes = new PlacementGroupSizes(groups);
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    if (!groups.root().leading() || directory.paused(Job.CODING)) {
      counting = List.of();
      return;
    }
    RootGroupSnapshot rows = directory.current();
    if (rows.index() == idleAtIndex) {
      return;
    }
    if (!Stripes.reviewed(rows.placementGroups(), rows.namespaces()).isEmpty()) {
      ServiceCommands.submit(groups.root(), new ReconcileStripes());
    } else if (rows.placementGroups().stream().noneMatch(PlacementGroup::closed)) {
      idleAtIndex = rows.index();
      counting = List.of();
    } else if (System.nanoTime() - nextNanos >= 0) {
      count(rows);
    }
  }

  private void count(RootGroupSnapshot rows)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (counting.isEmpty()) {
      counting = RepairState.of(groups.data(), facts -> closedEverywhere(rows, facts));
      sizes.forget();
      beganNanos = System.nanoTime();
    }
    Optional<Map<Integer, Long>> bytes = counting.isEmpty() ? Optional.empty() : sizes.step();
    if (bytes.isEmpty()) {
      return;
    }
    List<List<PlacementGroup>> empty =
        RepairState.of(groups.data(), facts -> empty(counting, bytes.get().keySet(), facts));
    counting = List.of();
    long now = System.nanoTime();
    nextNanos = now + Math.max(REST_NANOS, REST_TIMES * (now - beganNanos));
    if (!empty.isEmpty()) {
      List<Long> done = ServiceCommands.submit(groups.root(), new RemoveStripes(empty)).ids();
      LOG.atInfo().addKeyValue("stripes", done.size()).log("empty stripes removed");
    }
  }

  static List<List<PlacementGroup>> closedEverywhere(RootGroupSnapshot rows, RepairState facts) {
    return Stripes.of(rows.placementGroups()).stream()
        .filter(stripe -> stripe.stream().allMatch(group -> group.closed() && facts.adopted(group)))
        .toList();
  }

  /// @param repairState must be read after the scan, so that a chunk that became garbage during the
  ///   scan is seen either as a chunk or as garbage
  static List<List<PlacementGroup>> empty(
      List<List<PlacementGroup>> stripes, Set<Integer> withChunks, RepairState facts) {
    List<List<PlacementGroup>> chunkless = without(stripes, withChunks);
    return chunkless.isEmpty() ? chunkless : without(chunkless, facts.withGarbage());
  }

  private static List<List<PlacementGroup>> without(
      List<List<PlacementGroup>> stripes, Set<Integer> used) {
    return stripes.stream()
        .filter(stripe -> stripe.stream().noneMatch(group -> used.contains(group.id())))
        .toList();
  }
}
