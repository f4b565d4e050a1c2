package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/// Lets a storage node be away for a while, for work on its machine: until then its copies are not
/// made elsewhere. Refused if a chunk would miss more than the copy that it has. Outcome: its id.
///
/// @param away from now on
public record StartNodeMaintenance(int node, Duration away, long nowMillis) implements Command {
  private static final Duration SHORTEST = Duration.ofMinutes(1);
  private static final Duration LONGEST = Duration.ofDays(7);

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    if (away.compareTo(SHORTEST) < 0 || away.compareTo(LONGEST) > 0) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "A storage node can be away for a minute to 7 days; who is away longer: drain it");
    }
    Node known = StorageNodes.require(state, node);
    SortedSet<Integer> stripes = new TreeSet<>();
    StorageNodes.groupsOf(state, node).stream()
        .filter(PlacementGroup::striped)
        .forEach(group -> stripes.add(group.stripe()));
    for (PlacementGroup group : state.clusterMap().groups()) {
      int atHand = atHand(state, group);
      int needed = needed(group, stripes);
      if (atHand < needed) {
        throw new RejectedException(
            ErrorCode.NOT_PERMITTED,
            ("Without node %s some chunks have %d of %d copies at hand; take one node after the"
                    + " other, when skerry health is ok")
                .formatted(known.name(), atHand, group.replicas()));
      }
    }
    state.put(known.awayUntil(nowMillis + away.toMillis()));
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }

  /// Other members that have every chunk of the group, and are up and not expected to go.
  private int atHand(Overlay state, PlacementGroup group) {
    return (int)
        group.complete().stream()
            .filter(member -> member != node)
            .flatMap(member -> state.get(Node.key(member)).stream())
            .filter(member -> member.up() && member.away(nowMillis).isZero())
            .count();
  }

  /// How many there must be: all but this one, also of other fragments of its chunks.
  private int needed(PlacementGroup group, SortedSet<Integer> stripes) {
    if (group.member(node).isPresent()) {
      return group.replicas() - 1;
    }
    return stripes.contains(group.stripe()) ? group.replicas() : 0;
  }
}
