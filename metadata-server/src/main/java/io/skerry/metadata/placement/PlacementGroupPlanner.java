package io.skerry.metadata.placement;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Plans new placement groups.
///
/// A node needs new groups if it has fewer than half its target, or if the cluster as a whole has
/// too few. A smaller deficit is assumed to result from rebalancing. Until these nodes reach their
/// targets, the least loaded one starts a new group.
///
/// Each further member is chosen by, in order: fewest members at its site, fewest in its rack,
/// lowest load (adjusted for small nodes), fewest groups shared with the chosen members, lowest ID.
/// This maximizes spread, balances load and varies the replica sets. Under a site constraint, only
/// sites that still need a member are considered.
public final class PlacementGroupPlanner {
  /// Maximum number of groups added per plan.
  static final int MAX_GROUPS = 1_024;

  private final int replicas;
  private final SiteReplicas sites;
  private final GroupShare share;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, Integer> load = new TreeMap<>();
  private final SortedMap<Long, Integer> shared = new TreeMap<>();

  /// The nodes of each rack, least loaded first. Avoids scanning all nodes for each member.
  private final SortedMap<Node.Location, NavigableSet<Ranked>> racks =
      new TreeMap<>(Comparator.comparing(Node.Location::site).thenComparing(Node.Location::rack));

  /// A node and its group count, plus the amount by which a small capacity lowers its target.
  private record Ranked(int load, int id) implements Comparable<Ranked> {
    private static final Comparator<Ranked> ORDER =
        Comparator.comparingInt(Ranked::load).thenComparingInt(Ranked::id);

    @Override
    public int compareTo(Ranked other) {
      return ORDER.compare(this, other);
    }
  }

  /// A candidate for the next member. Components are compared in order; lower is better.
  private record Choice(long spread, int load, int sharing, int id) {
    boolean beats(Optional<Choice> best) {
      if (best.isEmpty()) {
        return true;
      }
      Choice other = best.get();
      if (spread != other.spread) {
        return spread < other.spread;
      }
      if (load != other.load) {
        return load < other.load;
      }
      return sharing != other.sharing ? sharing < other.sharing : id < other.id;
    }
  }

  private PlacementGroupPlanner(
      List<Node> up,
      List<PlacementGroup> existing,
      int replicas,
      SiteReplicas sites,
      GroupShare share) {
    this.share = share;
    this.replicas = replicas;
    this.sites = sites;
    existing.stream()
        .filter(group -> group.replicas() == replicas && group.sites().equals(sites))
        .forEach(group -> recordGroup(group.holders()));
    for (Node node : up) {
      nodes.put(node.id(), node);
      rack(node).add(ranked(node.id()));
    }
  }

  /// Plans groups under a site constraint. Empty if any of its sites has too few nodes.
  public static List<List<Integer>> plan(
      List<Node> all,
      List<PlacementGroup> existing,
      int replicas,
      SiteReplicas sites,
      int groupsPerNode) {
    List<Node> nodes = all.stream().filter(node -> sites.allows(node.location().site())).toList();
    List<Node> up = nodes.stream().filter(node -> node.acceptsData() && node.up()).toList();
    if (replicas < 1
        || up.size() < replicas
        || sites.names().stream()
            .anyMatch(site -> Spread.atSite(up, site) < sites.replicasAt(site))) {
      return List.of();
    }
    return new PlacementGroupPlanner(
            up, existing, replicas, sites, GroupShare.of(nodes, groupsPerNode))
        .plan(nodes);
  }

  private List<List<Integer>> plan(List<Node> allNodes) {
    SortedSet<Integer> underfilled = nodesNeedingGroups(allNodes);
    NavigableSet<Ranked> queue = new TreeSet<>();
    underfilled.stream().filter(id -> isBelowTarget(id)).forEach(id -> queue.add(ranked(id)));
    List<List<Integer>> added = new ArrayList<>();
    while (!queue.isEmpty() && added.size() < MAX_GROUPS) {
      List<Integer> members = formGroup(queue.first().id());
      for (int member : members) {
        queue.remove(ranked(member));
        rack(node(member)).remove(ranked(member));
      }
      recordGroup(members);
      for (int member : members) {
        rack(node(member)).add(ranked(member));
        if (underfilled.contains(member) && isBelowTarget(member)) {
          queue.add(ranked(member));
        }
      }
      added.add(members);
    }
    return added;
  }

  /// @param allNodes includes nodes that are down, whose groups become usable again when they
  ///   return
  private SortedSet<Integer> nodesNeedingGroups(List<Node> allNodes) {
    List<Node> serving = allNodes.stream().filter(Node::acceptsData).toList();
    boolean tooFewGroups =
        serving.stream().mapToInt(node -> loadOf(node.id())).sum()
            < serving.stream().mapToInt(share::target).sum();
    SortedSet<Integer> underfilled = new TreeSet<>();
    for (Node node : nodes.values()) {
      if (tooFewGroups || loadOf(node.id()) < share.minimum(node)) {
        underfilled.add(node.id());
      }
    }
    return underfilled;
  }

  private boolean isBelowTarget(int node) {
    return loadOf(node) < share.target(node(node));
  }

  private List<Integer> formGroup(int first) {
    List<Node> members = new ArrayList<>();
    members.add(node(first));
    while (members.size() < replicas) {
      members.add(nextMember(members));
    }
    return members.stream().map(Node::id).toList();
  }

  /// Returns the best next member by comparing the best node of each rack.
  private Node nextMember(List<Node> members) {
    Optional<Choice> best = Optional.empty();
    for (Map.Entry<Node.Location, NavigableSet<Ranked>> rack : racks.entrySet()) {
      long spread = Spread.rank(members, rack.getKey());
      Ranked first = rack.getValue().first();
      // The rack's first node with no shared groups is a lower bound for the whole rack.
      if (new Choice(spread, first.load(), 0, first.id()).beats(best)
          && needsMemberAt(rack.getKey().site(), members)) {
        Optional<Choice> choice =
            best(rack.getValue(), members)
                .map(node ->
                    new Choice(
                        spread, ranked(node.id()).load(), sharedWith(members, node), node.id()));
        if (choice.isPresent() && choice.get().beats(best)) {
          best = choice;
        }
      }
    }
    return node(best.orElseThrow().id());
  }

  private boolean needsMemberAt(String site, List<Node> members) {
    return sites.isUnconstrained() || Spread.atSite(members, site) < sites.replicasAt(site);
  }

  /// Returns, among the rack's least loaded nodes, the first that shares the fewest groups with the
  /// members.
  private Optional<Node> best(NavigableSet<Ranked> rack, List<Node> members) {
    Optional<Node> best = Optional.empty();
    int fewest = Integer.MAX_VALUE;
    int load = 0;
    for (Ranked ranked : rack) {
      Node node = node(ranked.id());
      if (members.contains(node)) {
        continue;
      }
      if (best.isPresent() && ranked.load() > load) {
        break;
      }
      int sharing = sharedWith(members, node);
      if (sharing < fewest) {
        best = Optional.of(node);
        fewest = sharing;
        load = ranked.load();
      }
      if (fewest == 0) {
        break;
      }
    }
    return best;
  }

  private int sharedWith(List<Node> members, Node node) {
    return members.stream()
        .mapToInt(member -> shared.getOrDefault(pair(member.id(), node.id()), 0))
        .sum();
  }

  private NavigableSet<Ranked> rack(Node node) {
    return racks.computeIfAbsent(node.location(), any -> new TreeSet<>());
  }

  private Node node(int id) {
    return Optional.ofNullable(nodes.get(id)).orElseThrow();
  }

  private Ranked ranked(int node) {
    return new Ranked(loadOf(node) + share.groupsPerNode() - share.target(node(node)), node);
  }

  private int loadOf(int node) {
    return load.getOrDefault(node, 0);
  }

  private void recordGroup(List<Integer> members) {
    for (int member : members) {
      load.merge(member, 1, Integer::sum);
      for (int other : members) {
        if (member < other) {
          shared.merge(pair(member, other), 1, Integer::sum);
        }
      }
    }
  }

  private static long pair(int one, int other) {
    return (long) Math.min(one, other) << 32 | Math.max(one, other);
  }
}
