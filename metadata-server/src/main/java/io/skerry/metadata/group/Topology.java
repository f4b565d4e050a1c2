package io.skerry.metadata.group;

import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.MetadataGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The nodes, placement groups and metadata servers in a [RootGroupSnapshot]. Immutable.
public final class Topology {
  private final long mapVersion;
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final List<Node> members;
  private final Map<Integer, PlacementGroup> placementGroups = new HashMap<>();
  private final List<PlacementGroup> placementGroupList;
  private final List<Peer> peers;
  private final Map<Integer, MetadataGroup> metadataGroups = new TreeMap<>();
  private final Map<String, Node> nodesByName = new HashMap<>();

  Topology(StateReader state) {
    mapVersion = state.get(MapVersion.singletonKey()).map(MapVersion::version).orElse(0L);
    state.scanAll(Node.all()).forEach(row -> nodes.put(row.id(), row));
    nodes.values().forEach(row -> nodesByName.putIfAbsent(row.role() + "/" + row.name(), row));
    members = nodes.values().stream().filter(Topology::isMember).toList();
    placementGroupList = List.copyOf(state.scanAll(PlacementGroup.all()));
    placementGroupList.forEach(row -> placementGroups.put(row.id(), row));
    peers = List.copyOf(state.scanAll(Peer.all()));
    state.scanAll(MetadataGroup.all()).forEach(row -> metadataGroups.put(row.number(), row));
  }

  int lastGroup(ClusterIdentity cluster) {
    return MetadataGroup.highestNumber(cluster, metadataGroups.values());
  }

  public long mapVersion() {
    return mapVersion;
  }

  /// Returns the node, or empty if it is unknown or was removed.
  public Optional<Node> node(int id) {
    return Optional.ofNullable(nodes.get(id)).filter(Topology::isMember);
  }

  /// Returns whether the node is a cluster member and is up.
  public boolean isUp(int id) {
    return node(id).filter(Node::up).isPresent();
  }

  public boolean hasLiveWorker() {
    return nodes().stream().anyMatch(node -> node.role() == Role.WORKER && node.up());
  }

  /// Returns all nodes that have not been removed.
  public List<Node> nodes() {
    return members;
  }

  public List<Node> nodesIncludingRemoved() {
    return List.copyOf(nodes.values());
  }

  /// Looks up a storage node or worker by name.
  public Optional<Node> nodeIncludingRemoved(Role role, String name) {
    return Optional.ofNullable(nodesByName.get(role + "/" + name));
  }

  private static boolean isMember(Node node) {
    return node.adminState() != Node.AdminState.REMOVED;
  }

  public Optional<PlacementGroup> placementGroup(int id) {
    return Optional.ofNullable(placementGroups.get(id));
  }

  public List<PlacementGroup> placementGroups() {
    return placementGroupList;
  }

  /// Returns all metadata servers, ordered by name. Empty until the initial peers are recorded.
  public List<Peer> peersIncludingRemoved() {
    return peers;
  }

  /// Looks up a metadata server by name, including removed ones.
  public Optional<Peer> peer(String name) {
    return peers.stream().filter(peer -> peer.name().equals(name)).findFirst();
  }

  /// Returns the desired configuration of the root group or a data group.
  public MetadataGroup metadataGroup(int groupId) {
    return metadataGroups.getOrDefault(groupId, MetadataGroup.withDefaults(groupId));
  }

  /// Returns whether the group was created after bootstrap or has ever had custom voters.
  public boolean hasCustomConfig(int groupId) {
    return metadataGroups.containsKey(groupId);
  }

  /// Returns whether the peer has its desired Raft role, voter or learner, in the group.
  public boolean hasDesiredRole(Peer peer, GroupReplica group) {
    boolean votes = metadataGroup(group.group()).isVoter(peer);
    return (votes ? group.voters() : group.learners()).contains(peer.address());
  }

  /// Returns the distribution of the given nodes over sites.
  public SiteReplicas sitesOf(List<Integer> ids) {
    return new SiteReplicas(
        ids.stream().flatMap(id -> node(id).stream()).map(node -> node.location().site()).toList());
  }
}
