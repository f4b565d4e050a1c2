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

/// Starts a maintenance window, during which a storage node may be down without its data being
/// re-replicated. Rejected if another replica or shard of its chunks is already unavailable.
/// Outcome: the node ID.
///
/// @param duration the length of the window, starting now
public record StartNodeMaintenance(int node, Duration away, long nowMillis) implements Command {
  private static final Duration SHORTEST = Duration.ofMinutes(1);
  private static final Duration LONGEST = Duration.ofDays(7);

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    if (away.compareTo(SHORTEST) < 0 || away.compareTo(LONGEST) > 0) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          "Maintenance must last between 1 minute and 7 days; drain the node for a longer outage");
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
            ("Without node %s, some chunks would have only %d of %d replicas available; wait until skerry health is ok and service one node at a time")
                .formatted(known.name(), atHand, group.replicas()));
      }
    }
    state.put(known.awayUntil(nowMillis + away.toMillis()));
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }

  /// Counts the other complete members that are up and not in maintenance.
  private int atHand(Overlay state, PlacementGroup group) {
    return (int)
        group.complete().stream()
            .filter(member -> member != node)
            .flatMap(member -> state.get(Node.key(member)).stream())
            .filter(member -> member.up() && member.away(nowMillis).isZero())
            .count();
  }

  /// Returns how many members must be available: all except this node, in its placement groups and
  /// their stripes.
  private int needed(PlacementGroup group, SortedSet<Integer> stripes) {
    if (group.member(node).isPresent()) {
      return group.replicas() - 1;
    }
    return stripes.contains(group.stripe()) ? group.replicas() : 0;
  }
}
