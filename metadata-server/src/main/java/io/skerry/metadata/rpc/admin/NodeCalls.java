package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.cluster.RemoveNode;
import io.skerry.metadata.command.cluster.RevokeNode;
import io.skerry.metadata.command.cluster.RevokePeerTokens;
import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.cluster.StartNodeMaintenance;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Node administration: drain, maintenance, resume, voter changes, certificate revocation and
/// removal.
final class NodeCalls {
  private static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// In-flight writes alone never leave this many replicas missing, so it indicates a repair
  /// backlog.
  private static final int MAX_MISSING_REPLICAS = 1_000;

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final HeartbeatTracker heartbeats;
  private final PeerAdministration peers;

  NodeCalls(RequestResolver resolver, Mutations mutations, HeartbeatTracker heartbeats) {
    this.resolver = resolver;
    this.mutations = mutations;
    this.heartbeats = heartbeats;
    this.peers = new PeerAdministration(resolver, mutations, heartbeats);
  }

  /// Returns the liveness of the metadata servers as observed by this server.
  VoterLiveness voterLiveness() {
    return peers.voterLiveness();
  }

  NodeReply drain(NodeRequest request) {
    return setAdminState(request, Node.AdminState.DRAINING);
  }

  NodeReply resume(NodeRequest request) {
    return setAdminState(request, Node.AdminState.SERVING);
  }

  NodeReply startMaintenance(NodeRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    Node node = storageNode(request.getName());
    Duration duration = Duration.ofMillis(request.getMaintenanceMillis());
    awaitOtherReplicas(node);
    mutations.submit(
        root,
        caller,
        request.getId(),
        new StartNodeMaintenance(node.id(), duration, mutations.nowMillis()));
    return reply(node, groupsOf(node).size());
  }

  /// Verifies that the node's chunks are also on their other members. A member that was recently
  /// down may still be catching up, so stopping this node could leave a single replica. Waits
  /// briefly for the last replicas of recent writes.
  private void awaitOtherReplicas(Node node) {
    List<PlacementGroup> nodeGroups = groupsOf(node);
    List<PlacementGroup> shared =
        resolver.snapshot().topology().placementGroups().stream()
            .filter(group -> nodeGroups.stream().anyMatch(group::sharesChunks))
            .toList();
    List<GroupReplica> dataGroups = resolver.groups().data();
    if (RepairState.of(dataGroups, state -> state.hasInconsistentPeer(node.id(), shared))) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED,
          ("other storage nodes may be missing chunks that %s stores; wait until skerry"
                  + " health reports ok")
              .formatted(node.name()));
    }
    long deadlineNanos = System.nanoTime() + REPLICAS_TIMEOUT.toNanos();
    List<MissingReplica> missing =
        RepairState.of(
            dataGroups, state -> state.missingOnPeers(node.id(), shared, MAX_MISSING_REPLICAS));
    while (!missing.isEmpty()) {
      if (missing.size() == MAX_MISSING_REPLICAS || System.nanoTime() - deadlineNanos > 0) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            ("other storage nodes are still replicating chunks that %s stores; wait"
                    + " until skerry health reports ok and no backlog")
                .formatted(node.name()));
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      List<MissingReplica> before = missing;
      missing = RepairState.of(dataGroups, state -> state.stillMissing(before));
    }
  }

  private NodeReply setAdminState(NodeRequest request, Node.AdminState adminState) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    Node node = storageNode(request.getName());
    mutations.submit(root, caller, request.getId(), new SetNodeAdminState(node.id(), adminState));
    return reply(node.withAdminState(adminState), groupsOf(node).size());
  }

  NodeReply setVote(NodeRequest request) {
    return peers.setVote(request, resolver.authorization().requireAdmin());
  }

  NodeReply revoke(NodeRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    if (resolver.snapshot().topology().peer(request.getName()).filter(Peer::isMember).isPresent()) {
      mutations.submit(root, caller, request.getId(), new RevokePeerTokens(request.getName()));
      return revocationReply(NodeRevocation.TOKENS_ONLY);
    }
    if (resolver.snapshot().topology().nodes().stream()
        .noneMatch(it -> it.name().equals(request.getName()))) {
      ClientCommand command = new RevokeUnregisteredNode(request.getName());
      boolean removed = mutations.submit(root, caller, request.getId(), command).id() != 0;
      return revocationReply(removed ? NodeRevocation.REMOVED : NodeRevocation.TOKENS_ONLY);
    }
    Node node = anyNode(request.getName());
    mutations.submit(
        root, caller, request.getId(), new RevokeNode(node.id(), mutations.nowMillis()));
    return revocationReply(NodeRevocation.CERTIFICATES);
  }

  private static NodeReply revocationReply(NodeRevocation effect) {
    return NodeReply.newBuilder().setRevocation(WireEnum.REVOCATION.encode(effect)).build();
  }

  NodeReply remove(NodeRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    Optional<Peer> peer = resolver.snapshot().topology().peer(request.getName());
    if (peer.isPresent()) {
      return peers.remove(request, caller);
    }
    Node node = anyNode(request.getName());
    List<PlacementGroup> groups = groupsOf(node);
    List<Integer> unneeded =
        RepairState.of(
            resolver.groups().data(),
            state ->
                groups.stream()
                    .filter(group -> state.isUnneeded(node.id(), List.of(group)))
                    .map(PlacementGroup::id)
                    .toList());
    List<PlacementGroup> needed =
        groups.stream().filter(group -> !unneeded.contains(group.id())).toList();
    if (request.getLost() && !node.up() && !needed.isEmpty()) {
      requireNoDataLoss(node, needed);
    }
    mutations.submit(
        root, caller, request.getId(), new RemoveNode(node.id(), request.getLost(), unneeded));
    return reply(node.withAdminState(Node.AdminState.REMOVED), 0);
  }

  private void requireNoDataLoss(Node node, List<PlacementGroup> needed) {
    long lost =
        RepairState.of(resolver.groups().data(), state -> state.lastReplicasOn(node.id(), needed));
    if (lost > 0) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED,
          ("%d chunks would lose their last replica if node %s were removed; restart the node, or"
                  + " delete the affected files and release the backups that retain them (list them"
                  + " with: skerry fsck --data); replicas on nodes that skerry health reports as"
                  + " inconsistent count only once those are repaired")
              .formatted(lost, node.name()));
    }
  }

  private Node storageNode(String name) {
    return find(name, node -> node.role() == Role.STORAGE, "storage node");
  }

  private Node anyNode(String name) {
    return find(name, node -> true, "server");
  }

  /// Finds a node by name. A miss is confirmed with a linearizable read.
  private Node find(String name, Predicate<Node> filter, String kind) {
    return resolver
        .find(rows ->
            rows.topology().nodes().stream()
                .filter(node -> filter.test(node) && node.name().equals(name))
                .findFirst())
        .orElseThrow(() ->
            RpcException.notFound(
                "unknown %s \"%s\"; see: skerry node list".formatted(kind, name)));
  }

  private List<PlacementGroup> groupsOf(Node node) {
    return resolver.snapshot().topology().placementGroups().stream()
        .filter(group -> group.member(node.id()).isPresent())
        .toList();
  }

  private NodeReply reply(Node node, int placementGroups) {
    return NodeReply.newBuilder()
        .setNode(ClusterReplies.node(node, heartbeats))
        .setPlacementGroups(placementGroups)
        .build();
  }
}
