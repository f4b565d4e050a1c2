package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Estimates the number of replicas needed to restore all placement groups to full size.
/// Missing-replica rows cover only the chunks that sweeps have reached; the rest follows from the
/// totals of the placement groups.
public final class RepairBacklog {
  private final Map<Integer, PlacementGroup> degraded = new TreeMap<>();
  private final IntPredicate inService;

  /// @param inService whether a node is neither out nor draining
  public RepairBacklog(List<PlacementGroup> groups, IntPredicate inService) {
    this.inService = inService;
    groups.stream()
        .filter(group ->
            group.completeNodes().stream().filter(inService::test).count() < group.replicas())
        .forEach(group -> degraded.put(group.id(), group));
  }

  /// Returns whether any degraded placement group is backfilling.
  public boolean isBackfilling() {
    return degraded.values().stream().anyMatch(group -> !group.in(State.BACKFILLING).isEmpty());
  }

  /// Returns the number of placement groups below full size.
  public int placementGroups() {
    return degraded.size();
  }

  public long estimateReplicas(RepairState repairState) {
    long replicas = repairState.countBackfillReplicas(degraded.values());
    for (StateReader state : repairState.groups()) {
      replicas += degraded.values().stream().mapToLong(group -> unscheduled(state, group)).sum();
    }
    return replicas;
  }

  /// Counts the replicas that have no missing-replica row yet, for both backfilling and unassigned
  /// members.
  private long unscheduled(StateReader state, PlacementGroup group) {
    long chunks = state.total(group.id()).chunks();
    long replicas = chunks * group.replicas();
    for (Member member : group.members()) {
      if (!inService.test(member.node())) {
        continue;
      }
      if (member.state() == State.BACKFILLING) {
        replicas -=
            state
                .get(Sweep.key(group.id(), member.node()))
                .filter(it -> it.appliesTo(member))
                .map(it -> it.done() ? chunks : Math.min(chunks, it.scanned()))
                .orElse(0L);
      } else if (member.acceptsWrites()) {
        replicas -= chunks;
      }
    }
    return Math.max(0, replicas);
  }
}
