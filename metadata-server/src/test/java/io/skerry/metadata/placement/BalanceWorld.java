package io.skerry.metadata.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/// Storage nodes of any size that fill with data, in virtual time: the planners are those of the
/// servers, and copies and deletions take as long as their bytes.
final class BalanceWorld {
  static final long GIB = 1L << 30;
  static final int PER_NODE = 16;
  static final RebalancePlanner.Rule RULE = new RebalancePlanner.Rule(10, 16, PER_NODE);

  private static final int REPLICAS = 3;
  private static final Namespace.Policy POLICY =
      new Namespace.Policy(REPLICAS, 2, 65_536, 16 << 20);

  /// What a node copies in one round.
  private static final long COPIED = 32 * GIB;

  /// Rounds for which a membership stays before what leaves is surplus.
  private static final int SETTLE = 3;

  /// Rounds until a disk has freed what was deleted.
  private static final int FREED_AFTER = 20;

  private final Random random;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, PlacementGroup> groups = new TreeMap<>();
  private final SortedMap<Integer, Long> sizes = new TreeMap<>();
  private final SortedMap<Integer, Integer> changedAt = new TreeMap<>();

  /// Bytes of a group that are on a node.
  private final SortedMap<Long, Long> replicas = new TreeMap<>();

  /// Bytes of a group that were written while a node moved out of it.
  private final SortedMap<Long, Long> missed = new TreeMap<>();

  private final List<Freed> freeing = new ArrayList<>();
  private int clock;
  private long moved;

  private record Freed(int node, long bytes, int at) {}

  BalanceWorld(long seed) {
    random = new Random(seed);
  }

  void join(String site, long capacity) {
    int id = nodes.size() + 1;
    Node.Location place = new Node.Location(site, "r1");
    Node.Space space = new Node.Space(capacity, capacity);
    nodes.put(id, new Node(id, "s" + id, Role.STORAGE, place, "h:" + id, true, space));
  }

  /// Forms the groups that are missing.
  void form() {
    for (List<Integer> members :
        PlacementGroupPlanner.plan(
            List.copyOf(nodes.values()), List.copyOf(groups.values()), REPLICAS, PER_NODE)) {
      int id = groups.size() + 1;
      groups.put(id, new PlacementGroup(id, 1, members));
      changedAt.put(id, clock);
    }
  }

  /// Stores files of this size together, a gibibyte at a time, where the servers would.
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

  private long copy(int node, int pg) {
    return replicas.getOrDefault(key(node, pg), 0L);
  }

  private long size(int pg) {
    return sizes.getOrDefault(pg, 0L);
  }

  private void heartbeats() {
    SortedMap<Integer, Long> used = new TreeMap<>();
    replicas.forEach((key, bytes) -> used.merge((int) (key >>> 32), bytes, Long::sum));
    freeing.forEach(row -> used.merge(row.node(), row.bytes(), Long::sum));
    nodes.replaceAll(
        (id, node) -> {
          long capacity = node.space().capacityBytes();
          long free = Math.max(0, capacity - used.getOrDefault(id, 0L));
          return node.withState(true, node.address(), new Node.Space(capacity, free));
        });
  }

  /// One round; answers whether anything changed or is under way.
  boolean round() {
    clock++;
    freeing.removeIf(row -> row.at() + FREED_AFTER <= clock);
    copyAndDelete();
    heartbeats();
    List<Node> known = List.copyOf(nodes.values());
    List<PlacementGroup> map = List.copyOf(groups.values());
    form();
    List<PlacementGroup> changed = RepairPlanner.plan(known, map, sight());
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
    groups.values().forEach(this::check);
    return !changed.isEmpty()
        || groups.size() != map.size()
        || groups.values().stream().anyMatch(group -> group.members().size() != group.replicas());
  }

  private RepairPlanner.Inputs sight() {
    return new RepairPlanner.Inputs(
        node -> false,
        (group, member) ->
            copy(member.node(), group.id())
                == (member.state() == State.BACKFILLING ? size(group.id()) : 0),
        group -> clock - Optional.ofNullable(changedAt.get(group.id())).orElse(0) >= SETTLE);
  }

  private void copyAndDelete() {
    SortedMap<Integer, Long> left = new TreeMap<>();
    for (PlacementGroup group : groups.values()) {
      for (int node : group.in(State.BACKFILLING)) {
        long budget = left.getOrDefault(node, COPIED);
        long step = Math.min(budget, size(group.id()) - copy(node, group.id()));
        replicas.merge(key(node, group.id()), step, Long::sum);
        left.put(node, budget - step);
        moved += step;
      }
      for (int node : group.in(State.SURPLUS)) {
        missed.remove(key(node, group.id()));
        Long gone = replicas.remove(key(node, group.id()));
        if (gone != null) {
          freeing.add(new Freed(node, gone, clock));
        }
      }
    }
  }

  /// Never are there fewer good copies than wanted of what was there before a member moved; what
  /// comes later goes to the others.
  private void check(PlacementGroup group) {
    long good =
        group.members().stream()
            .filter(member -> member.state() != State.SURPLUS)
            .map(Member::node)
            .map(node -> key(node, group.id()))
            .filter(
                key ->
                    replicas.getOrDefault(key, 0L) + missed.getOrDefault(key, 0L)
                        == size(group.id()))
            .count();
    assertTrue(good >= group.replicas(), () -> good + " copies of " + group);
  }

  /// Lets it run until nothing moves any more.
  void settle() {
    int quiet = 0;
    for (int round = 0; quiet < 2 * FREED_AFTER; round++) {
      assertTrue(round < 20_000, () -> "it goes on for ever: " + this);
      quiet = round() ? 0 : quiet + 1;
    }
  }

  long moved() {
    return moved;
  }

  /// Bytes on all nodes, every copy counted.
  long stored() {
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

  double used(Node node) {
    return 100 - 100.0 * node.space().freeBytes() / node.space().capacityBytes();
  }

  /// Points of percent between the fullest node and the emptiest.
  double difference() {
    heartbeats();
    ToDoubleFunction<Node> used = this::used;
    double highest = nodes.values().stream().mapToDouble(used).max().orElseThrow();
    return highest - nodes.values().stream().mapToDouble(used).min().orElseThrow();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(groups.size()).append(" groups, ").append(moved / GIB).append(" GiB moved;");
    for (Node node : nodes.values()) {
      long in = groups.values().stream().filter(pg -> pg.writers().contains(node.id())).count();
      text.append(" %d:%.0f%%/%d".formatted(node.id(), used(node), in));
    }
    return text.toString();
  }
}
