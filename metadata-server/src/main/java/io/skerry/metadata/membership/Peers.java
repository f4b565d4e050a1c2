package io.skerry.metadata.membership;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.proto.types.FormatLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The list of metadata servers, read from the local root group replica. Falls back to the
/// configuration file until the root group has recorded them.
public final class Peers {
  private final List<Peer> configured;
  private final RootGroupCache rootCache;
  private volatile Set<String> removed = Set.of();
  private volatile int formatLevel = FormatLevel.INITIAL;

  /// @param configured the initial peers from the configuration file
  public Peers(List<Peer> configured, RootGroupCache rootCache) {
    this.configured = List.copyOf(configured);
    this.rootCache = rootCache;
  }

  /// Keeps the values that are checked on every Raft message cached and up to date.
  public void watch(GroupReplica root) {
    root.onApplied(index -> refresh());
  }

  /// Returns the format level that every server must support.
  public int formatLevel() {
    return formatLevel;
  }

  private void refresh() {
    formatLevel = rootCache.current().formatLevel();
    List<Peer> removedPeers =
        rootCache.current().topology().peersIncludingRemoved().stream()
            .filter(peer -> !peer.isMember())
            .toList();
    if (removedPeers.size() != removed.size()) {
      removed = removedPeers.stream().map(Peer::name).collect(Collectors.toUnmodifiableSet());
    }
  }

  /// Returns whether the local replica records this server as removed.
  public boolean isRemoved(String name) {
    return removed.contains(name);
  }

  /// Returns the current metadata servers, including joining and leaving ones.
  public List<Peer> present() {
    List<Peer> rows = rootCache.current().topology().peersIncludingRemoved();
    return rows.isEmpty() ? configured : rows.stream().filter(Peer::isMember).toList();
  }

  /// Returns the `host:port` of each current server.
  public List<String> addresses() {
    return present().stream().map(Peer::address).toList();
  }

  /// The server list advertised to clients and nodes.
  ///
  /// @param version cluster map version; 0 if the local replica has no peer rows yet, in which case
  ///   recipients must ignore the list
  public record Advertised(long version, List<Peer> servers) {
    public Advertised {
      servers = List.copyOf(servers);
    }
  }

  /// Returns the list to advertise. It may be stale on a server that has just started.
  public Advertised advertised() {
    RootGroupSnapshot rows = rootCache.current();
    List<Peer> servers =
        rows.topology().peersIncludingRemoved().stream().filter(Peer::isMember).toList();
    return new Advertised(servers.isEmpty() ? 0 : rows.topology().mapVersion(), servers);
  }

  /// Returns the initial peers from the configuration file.
  List<Peer> configured() {
    return configured;
  }

  /// Returns all addresses at which to look for a leader: the current and the configured peers.
  public List<String> candidates() {
    List<String> all = new ArrayList<>(addresses());
    configured.stream()
        .map(Peer::address)
        .filter(address -> !all.contains(address))
        .forEach(all::add);
    return all;
  }
}
