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
  private static final int PARTS = 128;

  private static final int ROWS = 64;

  /// Each incarnation has its own partitions.
  private static final int MAX_PARTS = 4 * PARTS;

  /// Exceeds the number of rows that sweeps ever create for one member.
  private static final int MAX_MISSING_REPLICAS = 100_000;

  private final Map<Integer, PlacementGroup> lacking = new TreeMap<>();
  private final IntPredicate sound;

  /// @param inService whether a node is neither out nor draining
  public RepairBacklog(List<PlacementGroup> groups, IntPredicate sound) {
    this.sound = sound;
    groups.stream()
        .filter(group -> group.complete().stream().filter(sound::test).count() < group.replicas())
        .forEach(group -> lacking.put(group.id(), group));
  }

  /// Returns whether any degraded placement group is backfilling.
  public boolean filling() {
    return lacking.values().stream().anyMatch(group -> !group.in(State.FILLING).isEmpty());
  }

  public long replicas(RepairState facts) {
    long replicas = Math.round(facts.groups().stream().mapToDouble(this::unlisted).sum());
    for (PlacementGroup group : lacking.values()) {
      for (int node : group.in(State.FILLING)) {
        replicas += facts.owed(node, group.id(), MAX_MISSING_REPLICAS);
      }
    }
    return replicas;
  }

  private double unlisted(StateReader state) {
    long last = state.get(Counter.key(Counter.Kind.CHUNK, 0)).map(Counter::last).orElse(0L);
    long width = last / PARTS + 1;
    double replicas = 0;
    RowRange<Chunk> rest = Chunk.all();
    for (int part = 0; part < MAX_PARTS; part++) {
      List<Chunk> page = state.scan(rest, ROWS);
      if (page.isEmpty()) {
        break;
      }
      ChunkId first = page.getFirst().id();
      ChunkId end = new ChunkId(first.high(), first.low() + width);
      List<Chunk> sample = page.stream().filter(row -> row.id().compareTo(end) < 0).toList();
      double seen = sample.getLast().id().low() - first.low() + 1.0;
      double weight = sample.size() < ROWS ? 1 : width / seen;
      replicas += weight * sample.stream().mapToInt(chunk -> unlisted(state, chunk)).sum();
      rest = Chunk.from(end);
    }
    return replicas;
  }

  /// Counts the chunk's replicas that have no missing-replica row yet, for both backfilling and
  /// unassigned members.
  private int unlisted(StateReader state, Chunk chunk) {
    PlacementGroup group = lacking.get(chunk.pg());
    if (group == null) {
      return 0;
    }
    int replicas = group.replicas();
    for (Member member : group.members()) {
      boolean has =
          member.state() == State.FILLING ? listed(state, chunk, member) : member.writes();
      replicas -= has && sound.test(member.node()) ? 1 : 0;
    }
    return Math.max(0, replicas);
  }

  private static boolean listed(StateReader state, Chunk chunk, Member member) {
    Optional<Sweep> sweep =
        state.get(Sweep.key(chunk.pg(), member.node())).filter(it -> it.isOf(member));
    return chunk.epoch() >= member.since()
        || sweep.filter(it -> it.done() || it.behind().compareTo(chunk.id()) >= 0).isPresent();
  }
}
