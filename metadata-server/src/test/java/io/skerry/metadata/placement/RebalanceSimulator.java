package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/// Simulates storage nodes in virtual time using the production planners. Backfill has limited
/// throughput, and deleted space is freed after a delay.
final class RebalanceSimulator {
  static final long GIB = 1L << 30;
  static final int GROUPS_PER_NODE = 16;
  static final RebalancePlanner.Rule RULE = new RebalancePlanner.Rule(10, 16, GROUPS_PER_NODE);

  private static final int REPLICAS = 3;
  private static final Namespace.Policy POLICY =
      new Namespace.Policy(REPLICAS, 2, 65_536, 16 << 20);

  /// Backfill throughput of one node.
  private static final long BYTES_PER_ROUND = 32 * GIB;

  /// Rounds for which membership must be stable before a leaving member becomes surplus.
  private static final int SETTLE_ROUNDS = 3;

  /// Rounds until the space of deleted data is freed.
  private static final int FREE_DELAY_ROUNDS = 20;

  private final Random random;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, PlacementGroup> groups = new TreeMap<>();
  private final SortedMap<Integer, Long> sizes = new TreeMap<>();
  private final SortedMap<Integer, Integer> changedAt = new TreeMap<>();

  /// Stored bytes by node and placement group.
  private final SortedMap<Long, Long> replicas = new TreeMap<>();

  /// Bytes written to a placement group while a node was moving out of it, by node and group.
  private final SortedMap<Long, Long> missed = new TreeMap<>();

  private final List<Freed> freeing = new ArrayList<>();
  private int clock;
  private long moved;

  private record Freed(int node, long bytes, int at) {}

  RebalanceSimulator(long seed) {
    random = new Random(seed);
  }

  void join(String site, long capacity) {
    int id = nodes.size() + 1;
    Node.Location location = new Node.Location(site, "r1");
    Node.Space space = new Node.Space(capacity, capacity);
    nodes.put(id, new Node(id, "s" + id, Role.STORAGE, location, "h:" + id, true, space));
  }

  /// Creates any missing placement groups.
  void createGroups() {
    for (List<Integer> members :
        PlacementGroupPlanner.plan(
            List.copyOf(nodes.values()),
            List.copyOf(groups.values()),
            REPLICAS,
            SiteReplicas.ANYWHERE,
            GROUPS_PER_NODE)) {
      int id = groups.size() + 1;
      groups.put(id, new PlacementGroup(id, 1, members));
      changedAt.put(id, clock);
    }
  }

  /// Writes `bytes` of data in 1 GiB units using the production placement policy.
  void write(long bytes) {
    for (long left = bytes; left > 0; left -= GIB) {
      if (left / GIB % 16 == 0) {
        heartbeats();
      }
      ClusterMap map = new ClusterMap(List.copyOf(nodes.values()), List.copyOf(groups.values()));
      PlacementGroup group =
          Placement.choose(map, POLICY, random.nextLong(), List.of()).orElseThrow();
      sizes.merge(group.id(), GIB, Long::sum);
      assertTrue(group.writers().size() >= REPLICAS);
      group.writers().forEach(node -> replicas.merge(key(node, group.id()), GIB, Long::sum));
      group.in(State.MOVING).forEach(node -> missed.merge(key(node, group.id()), GIB, Long::sum));
    }
  }

  private static long key(int node, int pg) {
    return (long) node << 32 | pg;
  }

  private long replicaBytes(int node, int pg) {
    return replicas.getOrDefault(key(node, pg), 0L);
  }

  private long size(int pg) {
    return sizes.getOrDefault(pg, 0L);
  }

  private void heartbeats() {
    SortedMap<Integer, Long> used = new TreeMap<>();
    replicas.forEach((key, bytes) -> used.merge((int) (key >>> 32), bytes, Long::sum));
    freeing.forEach(row -> used.merge(row.node(), row.bytes(), Long::sum));
    nodes.replaceAll((id, node) -> {
      long capacity = node.space().capacityBytes();
      long free = Math.max(0, capacity - used.getOrDefault(id, 0L));
      return node.withState(true, node.address(), new Node.Space(capacity, free));
    });
  }

  /// Runs one round and returns whether anything changed or is still in progress.
  boolean round() {
    clock++;
    freeing.removeIf(row -> row.at() + FREE_DELAY_ROUNDS <= clock);
    copyAndDelete();
    heartbeats();
    List<Node> known = List.copyOf(nodes.values());
    List<PlacementGroup> map = List.copyOf(groups.values());
    createGroups();
    List<PlacementGroup> changed = RepairPlanner.plan(known, map, repairInputs());
    if (changed.isEmpty()) {
      changed =
          RebalancePlanner.plan(
              known,
              map,
              RULE,
              new RebalancePlanner.Inputs(node -> false, this::size, pg -> List.of()));
    }
    for (PlacementGroup group : changed) {
      groups.put(group.id(), group);
      changedAt.put(group.id(), clock);
    }
    groups.values().forEach(this::assertRedundancy);
    return !changed.isEmpty()
        || groups.size() != map.size()
        || groups.values().stream().anyMatch(group -> group.members().size() != group.replicas());
  }

  private RepairPlanner.Inputs repairInputs() {
    return new RepairPlanner.Inputs(
        node -> false,
        (group, member) ->
            replicaBytes(member.node(), group.id())
                == (member.state() == State.BACKFILLING ? size(group.id()) : 0),
        group -> clock - Optional.ofNullable(changedAt.get(group.id())).orElse(0) >= SETTLE_ROUNDS);
  }

  private void copyAndDelete() {
    SortedMap<Integer, Long> left = new TreeMap<>();
    for (PlacementGroup group : groups.values()) {
      for (int node : group.in(State.BACKFILLING)) {
        long budget = left.getOrDefault(node, BYTES_PER_ROUND);
        long step = Math.min(budget, size(group.id()) - replicaBytes(node, group.id()));
        replicas.merge(key(node, group.id()), step, Long::sum);
        left.put(node, budget - step);
        moved += step;
      }
      for (int node : group.in(State.SURPLUS)) {
        missed.remove(key(node, group.id()));
        Long deletedBytes = replicas.remove(key(node, group.id()));
        if (deletedBytes != null) {
          freeing.add(new Freed(node, deletedBytes, clock));
        }
      }
    }
  }

  /// Asserts that the group has enough complete replicas. A moving member counts as complete
  /// without the data written since its move began, which goes to the other members.
  private void assertRedundancy(PlacementGroup group) {
    long good =
        group.members().stream()
            .filter(member -> member.state() != State.SURPLUS)
            .map(Member::node)
            .map(node -> key(node, group.id()))
            .filter(key ->
                replicas.getOrDefault(key, 0L) + missed.getOrDefault(key, 0L) == size(group.id()))
            .count();
    assertTrue(good >= group.replicas(), () -> good + " replicas of " + group);
  }

  /// Runs rounds until no more data moves.
  void settle() {
    int quiet = 0;
    for (int round = 0; quiet < 2 * FREE_DELAY_ROUNDS; round++) {
      assertTrue(round < 20_000, () -> "did not converge: " + this);
      quiet = round() ? 0 : quiet + 1;
    }
  }

  long movedBytes() {
    return moved;
  }

  /// Returns the bytes stored on all nodes, counting every replica.
  long storedBytes() {
    return replicas.values().stream().mapToLong(Long::longValue).sum();
  }

  int groups() {
    return groups.size();
  }

  List<PlacementGroup> map() {
    return List.copyOf(groups.values());
  }

  Node node(int id) {
    return Optional.ofNullable(nodes.get(id)).orElseThrow();
  }

  double usedPercent(Node node) {
    return 100 - 100.0 * node.space().freeBytes() / node.space().capacityBytes();
  }

  /// Returns the utilization difference between the fullest and the emptiest node, in percentage
  /// points.
  double utilizationSpread() {
    heartbeats();
    ToDoubleFunction<Node> used = this::usedPercent;
    double highest = nodes.values().stream().mapToDouble(used).max().orElseThrow();
    return highest - nodes.values().stream().mapToDouble(used).min().orElseThrow();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(groups.size()).append(" groups, ").append(moved / GIB).append(" GiB moved;");
    for (Node node : nodes.values()) {
      long groupCount =
          groups.values().stream().filter(pg -> pg.writers().contains(node.id())).count();
      text.append(" %d:%.0f%%/%d".formatted(node.id(), usedPercent(node), groupCount));
    }
    return text.toString();
  }
}
