package io.skerry.metadata.placement;

import io.skerry.metadata.model.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Measures how well the members of a placement group are spread over failure domains.
final class Spread {
  private Spread() {}

  /// Orders nodes by the number of members at their site, then in their rack, fewest first.
  static Comparator<Node> order(List<Node> members) {
    return Comparator.comparingLong(node -> rank(members, node.place()));
  }

  /// Returns the sort key of [#order]. Called for every node or rack, so it avoids streams.
  static long rank(List<Node> members, Node.Place place) {
    return atSite(members, place.site()) << 32 | inRack(members, place);
  }

  /// Returns whether `after` is spread over sites and racks at least as well as `before`.
  static boolean keeps(List<Node> before, List<Node> after) {
    return crowding(after, node -> node.place().site())
            <= crowding(before, node -> node.place().site())
        && crowding(after, Node::place) <= crowding(before, Node::place);
  }

  /// Returns whether moving a member improves the spread over sites or, if that is unchanged, over
  /// racks.
  static boolean widens(List<Node> members, Node member, Node.Place to) {
    List<Node> others = new ArrayList<>(members);
    others.remove(member);
    return rank(others, to) < rank(others, member.place());
  }

  /// Counts the ordered pairs of members that share a failure domain, including self-pairs.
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
