package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// The cluster topology, as reported by the leader of the root group.
///
/// @param cluster the cluster ID
/// @param incarnation generated at initialization and again at every restore
/// @param groups the metadata groups
/// @param nodes the servers of all roles
/// @param placementGroups the placement groups
/// @param mapVersion version of the cluster map
public record ClusterDescription(
    String cluster,
    @JsonAs(TEXT) long incarnation,
    List<MetadataGroup> groups,
    List<Node> nodes,
    List<PlacementGroup> placementGroups,
    long mapVersion) {
  public ClusterDescription {
    groups = List.copyOf(groups);
    nodes = List.copyOf(nodes);
    placementGroups = List.copyOf(placementGroups);
  }

  /// Returns whether the cluster has exactly one metadata server and one storage node, up or down.
  public boolean isSingleNode() {
    List<Role> roles = nodes.stream().map(Node::role).toList();
    return Collections.frequency(roles, Role.METADATA) == 1
        && Collections.frequency(roles, Role.STORAGE) == 1;
  }

  /// One Raft group of the metadata service.
  ///
  /// @param group its ID; 0 is the root group
  /// @param leader name of the leader; empty if unknown to the responding server
  /// @param members names of the member servers
  /// @param appliedIndex last log index applied by the responding server
  public record MetadataGroup(
      int group, Optional<String> leader, List<String> members, long appliedIndex) {
    public MetadataGroup {
      members = List.copyOf(members);
    }
  }

  /// One server process.
  ///
  /// @param address host:port
  /// @param lastSeenAgo time since the last heartbeat
  /// @param telemetry disclosed only to administrators and operators; empty for workers, and for
  ///   servers that are down or have not yet reported to the current leader
  public record Node(
      int id,
      String name,
      Role role,
      String site,
      String rack,
      String address,
      NodeState state,
      long capacityBytes,
      long freeBytes,
      Duration lastSeenAgo,
      AdminState adminState,
      Optional<NodeTelemetry> telemetry) {
    /// Returns whether the node's data is being moved to other nodes.
    public boolean isDraining() {
      return adminState == AdminState.DRAINING;
    }

    /// Returns whether the node sends heartbeats.
    public boolean isUp() {
      return state == NodeState.UP;
    }

    /// Returns the node as it appears in a health report.
    public Subject subject() {
      return Subject.server(role, name);
    }

    /// Returns disk usage in percent; empty if the node reports no capacity.
    public OptionalInt usedPercent() {
      return capacityBytes <= 0
          ? OptionalInt.empty()
          : OptionalInt.of((int) Math.round(100.0 - 100.0 * freeBytes / capacityBytes));
    }

    /// Returns the state for display, with the admin state unless it is `serving`: "up, draining".
    public String displayState() {
      return adminState == AdminState.SERVING ? state.label() : state + ", " + adminState;
    }
  }

  /// A set of storage nodes that store the same chunks.
  ///
  /// @param epoch version of the membership
  /// @param nodes IDs of the member nodes
  /// @param states membership state of each node, in the same order
  /// @param replicas target number of replicas
  /// @param stripe ID shared by the placement groups that store shards of the same chunks; 0 for
  ///   replicated data
  public record PlacementGroup(
      int id,
      int epoch,
      List<Integer> nodes,
      List<PlacementState> states,
      int replicas,
      int stripe) {
    public PlacementGroup {
      nodes = List.copyOf(nodes);
      states = List.copyOf(states);
    }

    /// Returns a node's membership state; empty if it is not a member.
    public Optional<PlacementState> state(int node) {
      int index = nodes.indexOf(node);
      return index < 0 || index >= states.size()
          ? Optional.empty()
          : Optional.of(states.get(index));
    }
  }
}
