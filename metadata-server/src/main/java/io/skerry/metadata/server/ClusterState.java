package io.skerry.metadata.server;

import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.leader.MetadataScrubber;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import java.time.InstantSource;
import java.util.List;

/// A server's replicas, and what it tracks about the other servers.
record ClusterState(
    LocalGroups groups,
    RootGroupCache rootCache,
    HeartbeatTracker heartbeats,
    Peers peers,
    AntiEntropyGroups antiEntropy,
    MetadataScrubber scrubber) {

  static ClusterState start(
      MetadataConfig config, InstantSource clock, Replicas replicas, Components components)
      throws StartRefusedException {
    Replicas.Started started = replicas.start(clock, components::register);
    LocalGroups groups = started.groups();
    RootGroupCache rootCache = started.rootCache();
    Peers peers = new Peers(configuredPeers(config), rootCache);
    peers.watch(groups.root());
    AntiEntropyGroups antiEntropy =
        components.register(new AntiEntropyGroups(groups, rootCache, clock));
    MetadataScrubber scrubber = MetadataScrubber.of(groups, rootCache);
    HeartbeatTracker heartbeats =
        new HeartbeatTracker(
            groups.root()::term,
            peers::present,
            config.nodeLease(),
            config.nodeOutTimeout(),
            rootCache::remainingMaintenance);
    return new ClusterState(groups, rootCache, heartbeats, peers, antiEntropy, scrubber);
  }

  /// The voters in the configuration. Other servers report their own site and rack later.
  private static List<Peer> configuredPeers(MetadataConfig config) {
    return config.initialPeers().stream()
        .map(voter ->
            new Peer(
                voter.node(),
                voter.node().equals(config.node())
                    ? new Node.Location(config.site(), config.rack())
                    : new Node.Location("", ""),
                voter.address().toString(),
                voter.joinAddress().toString(),
                Peer.State.SERVING,
                voter.node().equals(config.node()) && config.tieBreaker()))
        .toList();
  }
}
