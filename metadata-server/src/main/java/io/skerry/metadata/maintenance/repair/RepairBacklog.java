package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Estimates the number of replicas needed to restore all placement groups to full size.
/// Missing-replica rows cover only the chunks that sweeps have reached; the rest is extrapolated
/// from samples.
public final class RepairBacklog {
  /// Number of partitions of the ID space, and (below) rows sampled from each.
  private static final int PARTITIONS = 128;

  private static final int SAMPLE_ROWS = 64;

  /// Each incarnation has its own partitions.
  private static final int MAX_PARTITIONS = 4 * PARTITIONS;

  /// Exceeds the number of rows that sweeps ever create for one member.
  private static final int MAX_MISSING_REPLICAS = 100_000;

  private final Map<Integer, PlacementGroup> degraded = new TreeMap<>();
  private final IntPredicate inService;

  /// @param inService whether a node is neither out nor draining
  public RepairBacklog(List<PlacementGroup> groups, IntPredicate inService) {
    this.inService = inService;
    groups.stream()
        .filter(
            group ->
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
    if (degraded.isEmpty()) {
      return 0;
    }
    long replicas = Math.round(repairState.groups().stream().mapToDouble(this::unscheduled).sum());
    return replicas + repairState.countBackfillReplicas(degraded.values(), MAX_MISSING_REPLICAS);
  }

  private double unscheduled(StateReader state) {
    long last = state.counter(Counter.Kind.CHUNK, 0);
    long width = last / PARTITIONS + 1;
    double replicas = 0;
    RowRange<Chunk> unscanned = Chunk.all();
    for (int part = 0; part < MAX_PARTITIONS; part++) {
      List<Chunk> page = state.scan(unscanned, SAMPLE_ROWS);
      if (page.isEmpty()) {
        break;
      }
      ChunkId first = page.getFirst().id();
      ChunkId end = new ChunkId(first.high(), first.low() + width);
      List<Chunk> sample = page.stream().filter(row -> row.id().compareTo(end) < 0).toList();
      double sampledIds = sample.getLast().id().low() - first.low() + 1.0;
      double weight = sample.size() < SAMPLE_ROWS ? 1 : width / sampledIds;
      replicas += weight * sample.stream().mapToInt(chunk -> unscheduled(state, chunk)).sum();
      unscanned = Chunk.from(end);
    }
    return replicas;
  }

  /// Counts the chunk's replicas that have no missing-replica row yet, for both backfilling and
  /// unassigned members.
  private int unscheduled(StateReader state, Chunk chunk) {
    PlacementGroup group = degraded.get(chunk.pg());
    if (group == null) {
      return 0;
    }
    int replicas = group.replicas();
    for (Member member : group.members()) {
      boolean covered =
          member.state() == State.BACKFILLING
              ? isScheduled(state, chunk, member)
              : member.acceptsWrites();
      replicas -= covered && inService.test(member.node()) ? 1 : 0;
    }
    return Math.max(0, replicas);
  }

  private static boolean isScheduled(StateReader state, Chunk chunk, Member member) {
    Optional<Sweep> sweep =
        state.get(Sweep.key(chunk.pg(), member.node())).filter(it -> it.appliesTo(member));
    return chunk.epoch() >= member.since()
        || sweep.filter(it -> it.done() || it.cursor().compareTo(chunk.id()) >= 0).isPresent();
  }
}
