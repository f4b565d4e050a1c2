package io.skerry.metadata.rpc;

import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.Peer;
import io.skerry.proto.rpc.ServerList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The metadata servers as callers are told of them.
///
/// @param authorityFingerprint SHA-256 of the authority's certificate, for tokens
/// @param settings what all of them must be configured with alike, by the keys of the configuration
public record AdvertisedServers(
    String cluster, String authorityFingerprint, Peers peers, Map<String, String> settings) {
  public AdvertisedServers {
    settings = Map.copyOf(settings);
  }

  public List<Peer> servers() {
    return peers.present();
  }

  public List<String> addresses() {
    return peers.addresses();
  }

  public List<String> joinAddresses() {
    return servers().stream().map(Peer::joinAddress).toList();
  }

  public Optional<String> joinOf(String address) {
    return find(address).map(Peer::joinAddress);
  }

  /// The name of the server at this address, or the address itself.
  public String nodeOf(String address) {
    return find(address).map(Peer::name).orElse(address);
  }

  private Optional<Peer> find(String address) {
    return servers().stream().filter(server -> server.address().equals(address)).findFirst();
  }

  public static ServerList serverList(Peers peers) {
    Peers.Known known = peers.known();
    ServerList.Builder list = ServerList.newBuilder().setVersion(known.version());
    known
        .servers()
        .forEach(peer -> list.addAddresses(peer.address()).addSites(peer.place().site()));
    return list.build();
  }
}
