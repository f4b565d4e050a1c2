package io.skerry.metadata.placement;

import io.skerry.metadata.model.cluster.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Measures how well the members of a placement group are spread over failure domains.
final class Spread {
  private Spread() {}

  /// Orders nodes by the number of members at their site, then in their rack, fewest first.
  static Comparator<Node> order(List<Node> members) {
    return Comparator.comparingLong(node -> rank(members, node.location()));
  }

  /// Returns the sort key of [#order]. Called for every node or rack, so it avoids streams.
  static long rank(List<Node> members, Node.Location location) {
    return atSite(members, location.site()) << 32 | inRack(members, location);
  }

  /// Returns whether `after` is spread over sites and racks at least as well as `before`.
  static boolean isPreserved(List<Node> before, List<Node> after) {
    return colocatedPairs(after, node -> node.location().site())
            <= colocatedPairs(before, node -> node.location().site())
        && colocatedPairs(after, Node::location) <= colocatedPairs(before, Node::location);
  }

  /// Returns whether moving a member improves the spread over sites or, if that is unchanged, over
  /// racks.
  static boolean isImprovedByMove(List<Node> members, Node member, Node.Location to) {
    List<Node> others = new ArrayList<>(members);
    others.remove(member);
    return rank(others, to) < rank(others, member.location());
  }

  /// Counts the ordered pairs of members that share a failure domain, including self-pairs.
  private static long colocatedPairs(List<Node> members, Function<Node, Object> domain) {
    return members.stream()
        .mapToLong(node ->
            members.stream()
                .filter(other -> domain.apply(other).equals(domain.apply(node)))
                .count())
        .sum();
  }

  static long atSite(List<Node> members, String site) {
    long count = 0;
    for (Node member : members) {
      count += member.location().site().equals(site) ? 1 : 0;
    }
    return count;
  }

  static long inRack(List<Node> members, Node.Location location) {
    long count = 0;
    for (Node member : members) {
      count += member.location().equals(location) ? 1 : 0;
    }
    return count;
  }
}
