package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.cluster.RemovePeer;
import io.skerry.metadata.command.cluster.SetPeerVote;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import java.util.List;

/// Removes a metadata server or changes its voter status, provided that a quorum remains.
final class PeerAdministration {
  private final RequestResolver resolver;
  private final Mutations mutations;
  private final HeartbeatTracker heartbeats;

  PeerAdministration(RequestResolver resolver, Mutations mutations, HeartbeatTracker heartbeats) {
    this.resolver = resolver;
    this.mutations = mutations;
    this.heartbeats = heartbeats;
  }

  NodeReply remove(NodeRequest request, Caller caller) {
    return submit(
        request,
        caller,
        new RemovePeer(caller, request.getName(), request.getLost(), voterLiveness()));
  }

  NodeReply setVote(NodeRequest request, Caller caller) {
    return submit(
        request,
        caller,
        new SetPeerVote(caller, request.getName(), request.getVoter(), voterLiveness()));
  }

  private NodeReply submit(NodeRequest request, Caller caller, ClientCommand command) {
    mutations.submit(resolver.root(), caller, request.getId(), command);
    return NodeReply.newBuilder()
        .setNode(
            NodeInfo.newBuilder()
                .setName(request.getName())
                .setRole(WireEnum.ROLE.encode(Role.METADATA)))
        .build();
  }

  VoterLiveness voterLiveness() {
    List<String> up =
        heartbeats.voters().stream()
            .filter(heartbeats::isRunning)
            .map(HeartbeatTracker.Voter::name)
            .toList();
    return new VoterLiveness(up, votersInAllGroups());
  }

  /// Returns the servers known to vote in all groups. Groups that may have a custom voter set are
  /// skipped because they protect their own quorum.
  private List<String> votersInAllGroups() {
    return heartbeats.voters().stream()
        .map(HeartbeatTracker.Voter::peer)
        .filter(peer ->
            peer.isVoter()
                && resolver.groups().all().stream()
                    .filter(group -> !resolver.snapshot().topology().hasCustomConfig(group.group()))
                    .allMatch(group -> resolver.snapshot().topology().hasDesiredRole(peer, group)))
        .map(Peer::name)
        .toList();
  }
}
