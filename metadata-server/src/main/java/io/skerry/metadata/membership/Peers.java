package io.skerry.metadata.membership;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Peer;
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
  private final RootGroupCache directory;
  private volatile Set<String> removed = Set.of();
  private volatile int formatLevel = FormatLevel.INITIAL;

  /// @param configured the initial peers from the configuration file
  public Peers(List<Peer> configured, RootGroupCache directory) {
    this.configured = List.copyOf(configured);
    this.directory = directory;
  }

  /// Keeps the values that are checked on every Raft message cached and up to date.
  public void follow(GroupReplica root) {
    root.onApplied(index -> keep());
  }

  /// Returns the format level that every server must support.
  public int formatLevel() {
    return formatLevel;
  }

  private void keep() {
    formatLevel = directory.current().formatLevel();
    List<Peer> gone =
        directory.current().peersEver().stream().filter(peer -> !peer.present()).toList();
    if (gone.size() != removed.size()) {
      removed = gone.stream().map(Peer::name).collect(Collectors.toUnmodifiableSet());
    }
  }

  /// Returns whether the local replica records this server as removed.
  public boolean removed(String name) {
    return removed.contains(name);
  }

  /// Returns the current metadata servers, including joining and leaving ones.
  public List<Peer> present() {
    List<Peer> rows = directory.current().peersEver();
    return rows.isEmpty() ? configured : rows.stream().filter(Peer::present).toList();
  }

  /// Returns the `host:port` of each current server.
  public List<String> addresses() {
    return present().stream().map(Peer::address).toList();
  }

  /// The server list advertised to clients and nodes.
  ///
  /// @param version cluster map version; 0 if the local replica has no peer rows yet, in which case
  ///   recipients must ignore the list
  public record Known(long version, List<Peer> servers) {
    public Known {
      servers = List.copyOf(servers);
    }
  }

  /// Returns the list to advertise. It may be stale on a server that has just started.
  public Known known() {
    RootGroupSnapshot rows = directory.current();
    List<Peer> servers = rows.peersEver().stream().filter(Peer::present).toList();
    return new Known(servers.isEmpty() ? 0 : rows.mapVersion(), servers);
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
