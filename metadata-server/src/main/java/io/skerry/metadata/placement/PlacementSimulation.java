package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Simulates adding and draining storage nodes with the production planners. Assumes that copying
/// is instantaneous and that data is evenly distributed over the initial placement groups.
public final class PlacementSimulation {
  /// Guarantees termination; far more than any real cluster needs.
  private static final int MAX_ROUNDS = 1_000_000;

  private final Rules rules;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, PlacementGroup> groups = new TreeMap<>();
  private final SortedMap<Integer, Long> bytes = new TreeMap<>();
  private final SortedMap<Integer, Long> received = new TreeMap<>();

  /// The placement settings to simulate.
  ///
  /// @param replicas number of replicas per chunk
  /// @param sites site constraint; nodes at other sites are ignored
  /// @param rebalanceThreshold tolerated utilization difference, in percentage points
  public record Rules(
      int replicas, SiteReplicas sites, int groupsPerNode, int rebalanceThreshold) {}

  /// The state of the cluster once all movement has finished.
  ///
  /// @param lowest utilization of the emptiest node, in percent
  /// @param highest utilization of the fullest node; above 100 if the data does not fit
  /// @param movedBytes total bytes copied
  /// @param maxBytesToOneNode bytes copied to the node that received the most
  /// @param undrained number of draining nodes that keep replicas because no other node can accept
  ///   them
  public record Result(
      int nodes,
      int groups,
      double lowest,
      double average,
      double highest,
      long movedBytes,
      long maxBytesToOneNode,
      int undrained) {}

  /// @param existing existing placement groups; if empty, groups are created
  /// @param contentBytes total size of all files, before replication
  /// @throws IllegalArgumentException if there are fewer nodes than replicas, overall or at a site
  public PlacementSimulation(
      List<Node> nodes, List<PlacementGroup> existing, long contentBytes, Rules rules) {
    this.rules = rules;
    nodes.forEach(this::add);
    existing.forEach(group -> groups.put(group.id(), group));
    createMissingGroups();
    if (groups.isEmpty()) {
      throw new IllegalArgumentException(tooFewNodesMessage());
    }
    long bytesPerGroup = contentBytes / groups.size();
    groups.keySet().forEach(group -> bytes.put(group, bytesPerGroup));
  }

  private void add(Node node) {
    if (rules.sites().allows(node.location().site())) {
      nodes.put(node.id(), node);
    }
  }

  private String tooFewNodesMessage() {
    for (String site : rules.sites().names()) {
      long available = Spread.atSite(List.copyOf(nodes.values()), site);
      if (available < rules.sites().replicasAt(site)) {
        return "site %s has %d storage nodes but needs %d, one per replica"
            .formatted(site, available, rules.sites().replicasAt(site));
      }
    }
    return rules.replicas()
        + " replicas need as many storage nodes, but there are only "
        + nodes.size();
  }

  /// Adds and drains nodes, then runs the planners until the placement is stable.
  public Result change(Collection<Node> added, Collection<Integer> drained) {
    received.clear();
    added.forEach(this::add);
    drained.forEach(id ->
        nodes.computeIfPresent(id, (key, node) -> node.withAdminState(Node.AdminState.DRAINING)));
    createMissingGroups();
    for (int round = 0; round < MAX_ROUNDS; round++) {
      List<PlacementGroup> next = nextChanges();
      next.forEach(this::apply);
      // Check for missing groups last: they are rare and the check is slow.
      if (next.isEmpty() && !createMissingGroups()) {
        break;
      }
    }
    return result();
  }

  /// Creates missing placement groups and returns whether there were any.
  private boolean createMissingGroups() {
    int before = groups.size();
    List<List<Integer>> memberships = plan();
    while (!memberships.isEmpty()) {
      for (List<Integer> members : memberships) {
        int id = groups.isEmpty() ? 1 : groups.lastKey() + 1;
        groups.put(id, new PlacementGroup(id, 1, members).constrainedTo(rules.sites()));
      }
      memberships = plan();
    }
    return groups.size() > before;
  }

  private List<List<Integer>> plan() {
    return PlacementGroupPlanner.plan(
        List.copyOf(nodes.values()),
        List.copyOf(groups.values()),
        rules.replicas(),
        rules.sites(),
        rules.groupsPerNode());
  }

  private List<PlacementGroup> nextChanges() {
    List<Node> current = nodesWithUsage();
    List<PlacementGroup> all = List.copyOf(groups.values());
    if (!RepairPlanner.isStable(current, all, node -> false)) {
      return RepairPlanner.plan(
          current,
          all,
          new RepairPlanner.Inputs(node -> false, (group, member) -> true, group -> true),
          Integer.MAX_VALUE);
    }
    RebalancePlanner.Rule rule =
        new RebalancePlanner.Rule(
            rules.rebalanceThreshold(), current.size(), rules.groupsPerNode());
    return RebalancePlanner.plan(
        current,
        all,
        rule,
        new RebalancePlanner.Inputs(node -> false, this::bytesOf, group -> List.of()));
  }

  private long bytesOf(int group) {
    return bytes.getOrDefault(group, 0L);
  }

  private void apply(PlacementGroup next) {
    PlacementGroup before = groups.put(next.id(), next);
    for (PlacementGroup.Member member : next.members()) {
      if (before != null && before.member(member.node()).isEmpty()) {
        received.merge(member.node(), bytesOf(next.id()), Long::sum);
      }
    }
  }

  /// Returns the stored bytes by node ID.
  private SortedMap<Integer, Long> usedBytes() {
    SortedMap<Integer, Long> used = new TreeMap<>();
    for (PlacementGroup group : groups.values()) {
      group.nodes().forEach(node -> used.merge(node, bytesOf(group.id()), Long::sum));
    }
    return used;
  }

  /// Returns the nodes with their free space derived from their placement groups.
  private List<Node> nodesWithUsage() {
    SortedMap<Integer, Long> used = usedBytes();
    List<Node> result = new ArrayList<>(nodes.size());
    for (Node node : nodes.values()) {
      long capacity = node.space().capacityBytes();
      long free = Math.max(0, capacity - used.getOrDefault(node.id(), 0L));
      result.add(node.withState(true, node.address(), new Node.Space(capacity, free)));
    }
    return result;
  }

  private Result result() {
    SortedMap<Integer, Long> usedBytes = usedBytes();
    List<Node> serving = nodes.values().stream().filter(Node::acceptsData).toList();
    DoubleSummaryStatistics used =
        serving.stream()
            .mapToDouble(node ->
                100.0
                    * usedBytes.getOrDefault(node.id(), 0L)
                    / Math.max(1, node.space().capacityBytes()))
            .summaryStatistics();
    return new Result(
        serving.size(),
        groups.size(),
        used.getMin(),
        used.getAverage(),
        used.getMax(),
        received.values().stream().mapToLong(Long::longValue).sum(),
        received.values().stream().mapToLong(Long::longValue).max().orElse(0),
        undrained());
  }

  private int undrained() {
    SortedSet<Integer> holding = new TreeSet<>();
    groups.values().forEach(group -> holding.addAll(group.holders()));
    return (int)
        nodes.values().stream()
            .filter(node -> !node.acceptsData() && holding.contains(node.id()))
            .count();
  }
}
