package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// How far the members of a group are spread over failure domains.
final class Spread {
  private Spread() {}

  /// Nodes first that have fewest of these members at their site, then in their rack.
  static Comparator<Node> order(List<Node> members) {
    return Comparator.comparingLong(node -> rank(members, node.place()));
  }

  /// The same order as a number. Asked for every node or rack of a cluster, so without streams.
  static long rank(List<Node> members, Node.Place place) {
    return atSite(members, place.site()) << 32 | inRack(members, place);
  }

  /// Whether these members are spread over sites and racks no worse than others.
  static boolean keeps(List<Node> before, List<Node> after) {
    return crowding(after, node -> node.place().site())
            <= crowding(before, node -> node.place().site())
        && crowding(after, Node::place) <= crowding(before, Node::place);
  }

  /// Whether they are spread better with one of them at another place: over sites, or equally over
  /// sites and better over racks.
  static boolean widens(List<Node> members, Node member, Node.Place to) {
    List<Node> others = new ArrayList<>(members);
    others.remove(member);
    return rank(others, to) < rank(others, member.place());
  }

  /// Pairs of members that fail together; each counted twice, and each member with itself.
  private static long crowding(List<Node> members, Function<Node, Object> domain) {
    return members.stream()
        .mapToLong(
            node ->
                members.stream()
                    .filter(other -> domain.apply(other).equals(domain.apply(node)))
                    .count())
        .sum();
  }

  static long atSite(List<Node> members, String site) {
    long count = 0;
    for (Node member : members) {
      count += member.place().site().equals(site) ? 1 : 0;
    }
    return count;
  }

  static long inRack(List<Node> members, Node.Place place) {
    long count = 0;
    for (Node member : members) {
      count += member.place().equals(place) ? 1 : 0;
    }
    return count;
  }
}
