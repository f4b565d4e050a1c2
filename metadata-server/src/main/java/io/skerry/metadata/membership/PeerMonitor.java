package io.skerry.metadata.membership;

import io.skerry.metadata.command.cluster.CompletePeerRemoval;
import io.skerry.metadata.command.cluster.SeedPeers;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the initial metadata servers, and completes a server's removal once it has left every
/// metadata group. Runs on the root group leader.
public final class PeerMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(PeerMonitor.class);

  private final String self;
  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final Peers peers;

  /// @param self address of this server
  public PeerMonitor(String self, LocalGroups groups, RootGroupCache rootCache, Peers peers) {
    this.self = self;
    this.groups = groups;
    this.rootCache = rootCache;
    this.peers = peers;
  }

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    GroupReplica root = groups.root();
    if (!root.isLeader() || rootCache.current().cluster().isEmpty()) {
      return;
    }
    List<Peer> rows = rootCache.current().topology().peersIncludingRemoved();
    if (rows.isEmpty()) {
      seed(root);
      return;
    }
    for (Peer peer : rows) {
      if (peer.state() == Peer.State.LEAVING && hasLeftAllGroups(peer.address())) {
        ServiceCommands.submit(root, new CompletePeerRemoval(peer.name()));
        LOG.atInfo().addKeyValue("node", peer.name()).log("metadata server removed");
      }
    }
  }

  private void seed(GroupReplica root)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<Peer> initialPeers = peers.configured();
    if (initialPeers.stream().anyMatch(peer -> peer.address().equals(self))) {
      ServiceCommands.submit(root, new SeedPeers(initialPeers));
    }
  }

  /// Trusts only local replicas that are group members; others may not know the membership yet.
  private boolean hasLeftAllGroups(String address) {
    return groups.all().stream()
        .allMatch(group -> group.hasMember(self) && !group.hasMember(address));
  }
}
