package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.RemoveNode;
import io.skerry.metadata.command.cluster.RevokeNode;
import io.skerry.metadata.command.cluster.RevokePeerTokens;
import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.cluster.StartNodeMaintenance;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Node administration: drain, maintenance, resume, voter changes, certificate revocation and
/// removal.
final class NodeCalls {
  private static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REPLICAS_POLL = Duration.ofMillis(100);

  /// In-flight writes alone never leave this many replicas missing, so it indicates a repair
  /// backlog.
  private static final int MAX_OWED = 1_000;

  private final RequestResolver access;
  private final Mutations mutations;
  private final HeartbeatTracker ledger;
  private final PeerAdministration peers;

  NodeCalls(RequestResolver access, Mutations mutations, HeartbeatTracker ledger) {
    this.access = access;
    this.mutations = mutations;
    this.ledger = ledger;
    this.peers = new PeerAdministration(access, mutations, ledger);
  }

  /// Returns the liveness of the metadata servers as observed by this server.
  VoterLiveness electorate() {
    return peers.seen();
  }

  NodeReply drain(NodeRequest request) {
    return duty(request, Node.Duty.DRAINING);
  }

  NodeReply resume(NodeRequest request) {
    return duty(request, Node.Duty.SERVING);
  }

  NodeReply maintain(NodeRequest request) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    Node node = node(request.getName());
    Duration away = Duration.ofMillis(request.getAwayMillis());
    awaitOtherReplicas(node);
    submit(root, caller, request, new StartNodeMaintenance(node.id(), away, mutations.nowMillis()));
    return reply(node, groupsOf(node).size());
  }

  /// Verifies that the node's chunks are also on their other members. A member that was recently
  /// down may still be catching up, so stopping this node could leave a single replica. Waits
  /// briefly for the last replicas of recent writes.
  private void awaitOtherReplicas(Node node) {
    List<PlacementGroup> own = groupsOf(node);
    List<PlacementGroup> shared =
        access.rows().placementGroups().stream()
            .filter(group -> own.stream().anyMatch(group::sharesChunks))
            .toList();
    List<GroupReplica> data = access.groups().data();
    if (RepairState.of(data, facts -> facts.differingBeside(node.id(), shared))) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED,
          "other storage nodes may be missing chunks that %s stores; wait until skerry health reports ok"
              .formatted(node.name()));
    }
    long end = System.nanoTime() + REPLICAS_TIMEOUT.toNanos();
    List<MissingReplica> owed =
        RepairState.of(data, facts -> facts.owedBeside(node.id(), shared, MAX_OWED));
    while (!owed.isEmpty()) {
      if (owed.size() == MAX_OWED || System.nanoTime() - end > 0) {
        throw new RpcException(
            ErrorCode.NOT_PERMITTED,
            "other storage nodes are still replicating chunks that %s stores; wait until skerry health reports ok"
                .formatted(node.name()));
      }
      LockSupport.parkNanos(REPLICAS_POLL.toNanos());
      List<MissingReplica> before = owed;
      owed = RepairState.of(data, facts -> facts.stillOwed(before));
    }
  }

  private NodeReply duty(NodeRequest request, Node.Duty duty) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    Node node = node(request.getName());
    submit(root, caller, request, new SetNodeAdminState(node.id(), duty));
    return reply(node.withDuty(duty), groupsOf(node).size());
  }

  NodeReply setVote(NodeRequest request) {
    return peers.setVote(request, access.admin());
  }

  NodeReply revoke(NodeRequest request) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    if (access.rows().peer(request.getName()).filter(Peer::present).isPresent()) {
      submit(root, caller, request, new RevokePeerTokens(request.getName()));
      return revoked(request, "");
    }
    if (access.rows().nodes().stream().noneMatch(it -> it.name().equals(request.getName()))) {
      Command command = new RevokeUnregisteredNode(request.getName());
      boolean removed = mutations.submit(root, caller, request.getId(), command).id() != 0;
      return revoked(request, removed ? "removed" : "");
    }
    Node node = anyNode(request.getName());
    submit(root, caller, request, new RevokeNode(node.id(), mutations.nowMillis()));
    return reply(node, groupsOf(node).size());
  }

  /// @param adminState empty if only join tokens were revoked
  private static NodeReply revoked(NodeRequest request, String duty) {
    return NodeReply.newBuilder()
        .setNode(NodeInfo.newBuilder().setName(request.getName()).setDuty(duty))
        .build();
  }

  NodeReply remove(NodeRequest request) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    Optional<Peer> peer = access.rows().peer(request.getName());
    if (peer.isPresent()) {
      return peers.remove(request, caller);
    }
    Node node = anyNode(request.getName());
    List<PlacementGroup> groups = groupsOf(node);
    List<Integer> unneeded =
        RepairState.of(
            access.groups().data(),
            facts ->
                groups.stream()
                    .filter(group -> facts.unneeded(node.id(), List.of(group)))
                    .map(PlacementGroup::id)
                    .toList());
    List<PlacementGroup> needed =
        groups.stream().filter(group -> !unneeded.contains(group.id())).toList();
    if (request.getLost() && !node.up() && !needed.isEmpty()) {
      refuseLoss(node, needed);
    }
    submit(root, caller, request, new RemoveNode(node.id(), request.getLost(), unneeded));
    return reply(node.withDuty(Node.Duty.REMOVED), 0);
  }

  private void refuseLoss(Node node, List<PlacementGroup> needed) {
    long lost =
        RepairState.of(access.groups().data(), facts -> facts.lastReplicasOn(node.id(), needed));
    if (lost > 0) {
      throw new RpcException(
          ErrorCode.NOT_PERMITTED,
          ("%d chunks would lose their last replica if node %s were removed; restart the node, or delete the affected files and release the backups that retain them (list them with: skerry fsck --data); replicas on nodes that skerry health reports as inconsistent count only once those are repaired")
              .formatted(lost, node.name()));
    }
  }

  private Node node(String name) {
    return find(name, node -> node.role() == Role.STORAGE, "storage node");
  }

  private Node anyNode(String name) {
    return find(name, node -> true, "server");
  }

  /// Finds a node by name. A miss is confirmed with a linearizable read.
  private Node find(String name, Predicate<Node> which, String what) {
    return access
        .find(
            rows ->
                rows.nodes().stream()
                    .filter(node -> which.test(node) && node.name().equals(name))
                    .findFirst())
        .orElseThrow(
            () ->
                new RpcException(
                    ErrorCode.NOT_FOUND,
                    "unknown %s \"%s\"; see: skerry node list".formatted(what, name)));
  }

  private List<PlacementGroup> groupsOf(Node node) {
    return access.rows().placementGroups().stream()
        .filter(group -> group.member(node.id()).isPresent())
        .toList();
  }

  private void submit(GroupReplica root, Caller caller, NodeRequest request, Command command) {
    mutations.submit(root, caller, request.getId(), command);
  }

  private NodeReply reply(Node node, int placementGroups) {
    return NodeReply.newBuilder()
        .setNode(ClusterReplies.node(node, ledger))
        .setPlacementGroups(placementGroups)
        .build();
  }
}
