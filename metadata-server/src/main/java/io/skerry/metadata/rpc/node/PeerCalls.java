package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.cluster.RegisterPeer;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LeaderEligibility;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.transport.PeerReachability;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles metadata servers' heartbeats on the root group's leader. A joining server must first
/// confirm that it has the cluster's master key, because any voter may become the leader.
final class PeerCalls {
  private static final Logger LOG = LoggerFactory.getLogger(PeerCalls.class);

  private final RequestResolver resolver;
  private final Mutations mutations;
  private final MembershipHandlers.LeaderContext leader;

  PeerCalls(
      RequestResolver resolver, Mutations mutations, MembershipHandlers.LeaderContext leader) {
    this.resolver = resolver;
    this.mutations = mutations;
    this.leader = leader;
  }

  /// Returns whether the cluster is bootstrapped and has no metadata server with this name.
  boolean isJoining(String name) {
    return !resolver.snapshot().topology().peersIncludingRemoved().isEmpty()
        && resolver.snapshot().topology().peer(name).isEmpty();
  }

  HeartbeatReply reply(HeartbeatRequest request, HeartbeatTracker.Report report) {
    Optional<Peer> existing = resolver.snapshot().topology().peer(request.getName());
    HeartbeatReply.Builder reply =
        HeartbeatReply.newBuilder()
            .setFormatLevel(resolver.snapshot().formatLevel())
            .setIncarnation(leader.incarnation())
            .setTimeMillis(mutations.nowMillis());
    if (existing.isPresent() && !existing.get().isMember()) {
      return reply.setRemoved(true).build();
    }
    if (request.getStopping()) {
      leader.heartbeats().recordPeerShutdown(request.getName());
      return reply.build();
    }
    if (isJoining(request.getName())) {
      if (!request.getMasterKeyVerified()) {
        return reply.setKeyCheck(keyCheck()).build();
      }
      register(request);
      LOG.atInfo()
          .addKeyValue("node", request.getName())
          .addKeyValue("address", request.getAddress())
          .log("metadata server registered");
    } else if (existing
        .filter(peer -> !reportedPeer(request).equals(peer.withState(Peer.State.SERVING)))
        .isPresent()) {
      register(request);
    }
    PeerReachability reachability =
        new PeerReachability(
            Set.copyOf(request.getReachablePeersList()),
            Set.copyOf(request.getUnreachablePeersList()));
    if (!leader.heartbeats().recordPeerHeartbeat(request.getName(), report, reachability)) {
      throw RpcException.bootstrapping();
    }
    return reply
        .addAllIneligibleLeaders(LeaderEligibility.ineligible(leader.heartbeats()))
        .setServers(AdvertisedServers.serverList(leader.peers()))
        .build();
  }

  private static Peer reportedPeer(HeartbeatRequest request) {
    return new Peer(
        request.getName(),
        new Node.Location(request.getSite(), request.getRack()),
        request.getAddress(),
        request.getJoinAddress(),
        Peer.State.SERVING,
        request.getTieBreaker());
  }

  /// Returns a wrapped secret for the joining server to test its master key on. The Raft log would
  /// give it the same bytes anyway.
  private ByteString keyCheck() {
    return ByteString.copyFrom(KeyRing.signing(resolver.snapshot().keys().macSecrets()).wrapped());
  }

  private void register(HeartbeatRequest request) {
    Peer peer = reportedPeer(request);
    mutations.submitWithoutSession(
        resolver.root(),
        Caller.SERVICE,
        new RegisterPeer(
            peer.name(),
            peer.location(),
            peer.address(),
            peer.joinAddress(),
            request.getLearner(),
            peer.tieBreaker()));
  }
}
