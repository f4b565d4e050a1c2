package io.skerry.metadata.command.cluster;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.rules.cluster.MapVersions;
import io.skerry.metadata.rules.cluster.StorageNodes;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Starts a maintenance window, during which a storage node may be down without its data being
/// re-replicated. Rejected if another replica or shard of its chunks is already unavailable.
/// Outcome: the node ID.
///
/// @param duration the length of the window, starting now
public record StartNodeMaintenance(int node, Duration duration, long nowMillis)
    implements ClientCommand.Administration {
  private static final Duration MIN_DURATION = Duration.ofMinutes(1);
  private static final Duration MAX_DURATION = Duration.ofDays(7);

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (duration.compareTo(MIN_DURATION) < 0 || duration.compareTo(MAX_DURATION) > 0) {
      throw invalid(
          "Maintenance must last between 1 minute and 7 days; drain the node for a longer outage");
    }
    Node existing = StorageNodes.require(state, node);
    SortedSet<Integer> stripes = new TreeSet<>();
    StorageNodes.groupsOf(state, node).stream()
        .filter(PlacementGroup::isStriped)
        .forEach(group -> stripes.add(group.stripe()));
    for (PlacementGroup group : state.clusterMap().groups()) {
      int available = availableMembers(state, group);
      int needed = requiredMembers(group, stripes);
      if (available < needed) {
        throw notPermitted(
            ("Without node %s, some chunks would have only %d of %d replicas available; wait until"
                    + " skerry health is ok and service one node at a time")
                .formatted(existing.name(), available, group.replicas()));
      }
    }
    requireSynchronousQuorum(state, existing);
    state.put(existing.withMaintenanceUntil(nowMillis + duration.toMillis()));
    MapVersions.bump(state);
    return Outcome.done((long) node);
  }

  /// The members at an asynchronous site cannot take this node's place in a write quorum.
  private void requireSynchronousQuorum(Overlay state, Node stopping) throws RejectedException {
    ClusterMap map = state.clusterMap();
    ClusterMap remaining =
        new ClusterMap(
            map.nodes().stream()
                .filter(it -> it.id() != node && it.remainingMaintenance(nowMillis).isZero())
                .toList(),
            map.groups());
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      Namespace.Policy policy = namespace.policy();
      if (!policy.asyncSites().isEmpty()
          && Placement.candidates(remaining, policy, List.of()).isEmpty()
          && !Placement.candidates(map, policy, List.of()).isEmpty()) {
        throw notPermitted(
            "Without node %s, namespace %s could not be written; first run: %s"
                .formatted(
                    stopping.name(),
                    namespace.name(),
                    ShellCommand.of("skerry namespace set %s async-sites=none", namespace.name())));
      }
    }
  }

  /// Counts the other complete members that are up and not in maintenance.
  private int availableMembers(Overlay state, PlacementGroup group) {
    return (int)
        group.completeNodes().stream()
            .filter(member -> member != node)
            .flatMap(member -> state.get(Node.key(member)).stream())
            .filter(member -> member.up() && member.remainingMaintenance(nowMillis).isZero())
            .count();
  }

  /// Returns how many members must be available: all except this node, in its placement groups and
  /// their stripes.
  private int requiredMembers(PlacementGroup group, SortedSet<Integer> stripes) {
    if (group.member(node).isPresent()) {
      return group.replicas() - 1;
    }
    return stripes.contains(group.stripe()) ? group.replicas() : 0;
  }
}
