package io.skerry.metadata.maintenance.erasure;

import io.skerry.metadata.command.erasure.ReconcileStripes;
import io.skerry.metadata.command.erasure.RemoveStripes;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.placement.Stripes;
import io.skerry.proto.types.Job;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes stripes whose erasure scheme no namespace uses any more, and removes them once they are
/// empty (ADR 0019). A closed replicated placement group counts as a stripe of one. Runs on the
/// root group leader.
public final class StripeMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(StripeMonitor.class);

  private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  private final LocalGroups groups;
  private final RootGroupCache rootCache;

  /// Latest root group index at which all stripes were open and in use.
  private long idleAtIndex = -1;

  private long nextCheckNanos = System.nanoTime();

  public StripeMonitor(LocalGroups groups, RootGroupCache rootCache) {
    this.groups = groups;
    this.rootCache = rootCache;
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    if (!groups.root().isLeader() || rootCache.isPaused(Job.ERASURE_CODING)) {
      return;
    }
    RootGroupSnapshot snapshot = rootCache.current();
    if (snapshot.index() == idleAtIndex) {
      return;
    }
    if (!Stripes.reconcile(snapshot.topology().placementGroups(), snapshot.namespaces())
        .isEmpty()) {
      ServiceCommands.submit(groups.root(), new ReconcileStripes());
    } else if (snapshot.topology().placementGroups().stream().noneMatch(PlacementGroup::closed)) {
      idleAtIndex = snapshot.index();
    } else if (System.nanoTime() - nextCheckNanos >= 0) {
      removeEmpty(snapshot);
    }
  }

  private void removeEmpty(RootGroupSnapshot snapshot)
      throws InterruptedException, ExecutionException, TimeoutException {
    nextCheckNanos = System.nanoTime() + CHECK_INTERVAL_NANOS;
    List<List<PlacementGroup>> empty =
        RepairState.of(
            groups.data(), state -> emptyStripes(closedEverywhere(snapshot, state), state));
    if (!empty.isEmpty()) {
      List<Long> removed = ServiceCommands.submit(groups.root(), new RemoveStripes(empty)).ids();
      LOG.atInfo().addKeyValue("stripes", removed.size()).log("empty stripes removed");
    }
  }

  static List<List<PlacementGroup>> closedEverywhere(
      RootGroupSnapshot snapshot, RepairState repairState) {
    List<PlacementGroup> replicated =
        snapshot.topology().placementGroups().stream()
            .filter(it -> it.closed() && !it.isStriped())
            .toList();
    // Unlike a shard, a replicated chunk can be committed after its placement group was closed.
    boolean settled = !replicated.isEmpty() && !repairState.hasOlderAllocations(replicated);
    return Stream.concat(
            Stripes.of(snapshot.topology().placementGroups()).stream(),
            replicated.stream().filter(_ -> settled).map(List::of))
        .filter(stripe ->
            stripe.stream().allMatch(group -> group.closed() && repairState.isImported(group)))
        .toList();
  }

  static List<List<PlacementGroup>> emptyStripes(
      List<List<PlacementGroup>> stripes, RepairState repairState) {
    List<List<PlacementGroup>> chunkless = without(stripes, repairState.sizes().keySet());
    return chunkless.isEmpty() ? chunkless : without(chunkless, repairState.withGarbage());
  }

  private static List<List<PlacementGroup>> without(
      List<List<PlacementGroup>> stripes, Set<Integer> used) {
    return stripes.stream()
        .filter(stripe -> stripe.stream().noneMatch(group -> used.contains(group.id())))
        .toList();
  }
}
