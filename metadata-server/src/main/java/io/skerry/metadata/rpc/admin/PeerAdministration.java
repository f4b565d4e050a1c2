package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.RemovePeer;
import io.skerry.metadata.command.cluster.SetPeerVote;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.types.Role;
import java.util.List;

/// Removes a metadata server or changes its voter status, provided that a quorum remains.
final class PeerAdministration {
  private final RequestResolver access;
  private final Mutations mutations;
  private final HeartbeatTracker ledger;

  PeerAdministration(RequestResolver access, Mutations mutations, HeartbeatTracker ledger) {
    this.access = access;
    this.mutations = mutations;
    this.ledger = ledger;
  }

  NodeReply remove(NodeRequest request, Caller caller) {
    return submit(
        request, caller, new RemovePeer(caller, request.getName(), request.getLost(), seen()));
  }

  NodeReply setVote(NodeRequest request, Caller caller) {
    return submit(
        request, caller, new SetPeerVote(caller, request.getName(), request.getVotes(), seen()));
  }

  private NodeReply submit(NodeRequest request, Caller caller, Command command) {
    mutations.submit(access.root(), caller, request.getId(), command);
    return NodeReply.newBuilder()
        .setNode(NodeInfo.newBuilder().setName(request.getName()).setRole(Role.METADATA.word()))
        .build();
  }

  VoterLiveness seen() {
    List<String> up =
        ledger.voters().stream().filter(ledger::running).map(HeartbeatTracker.Voter::name).toList();
    return new VoterLiveness(up, votersEverywhere());
  }

  /// Returns the servers known to vote in all groups. Groups that may have a custom voter set are
  /// skipped because they protect their own quorum.
  private List<String> votersEverywhere() {
    return ledger.voters().stream()
        .map(HeartbeatTracker.Voter::peer)
        .filter(
            peer ->
                peer.votes()
                    && access.groups().all().stream()
                        .filter(group -> !access.rows().special(group.group()))
                        .allMatch(group -> access.rows().seated(peer, group)))
        .map(Peer::name)
        .toList();
  }
}
