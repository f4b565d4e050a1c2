package io.skerry.metadata.rpc;

import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.proto.rpc.ServerList;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The list of metadata servers that is advertised to clients and joining nodes.
///
/// @param tls this server's credentials; tokens pin their CA
/// @param settings values that must be identical on all metadata servers, by configuration key
public record AdvertisedServers(
    String cluster, MutualTls tls, Peers peers, Map<String, String> settings) {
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

  public Optional<String> joinAddressOf(String address) {
    return find(address).map(Peer::joinAddress);
  }

  /// Returns the name of the server at this address, or the address if the server is unknown.
  public String nameOf(String address) {
    return find(address).map(Peer::name).orElse(address);
  }

  private Optional<Peer> find(String address) {
    return servers().stream().filter(server -> server.address().equals(address)).findFirst();
  }

  public static ServerList serverList(Peers peers) {
    Peers.Advertised known = peers.advertised();
    ServerList.Builder list = ServerList.newBuilder().setVersion(known.version());
    known
        .servers()
        .forEach(peer -> list.addAddresses(peer.address()).addSites(peer.location().site()));
    return list.build();
  }

  /// Returns a token that lets its bearer find and verify these servers and present the secret.
  public JoinToken joinToken(byte[] secret) {
    String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    return new JoinToken(cluster, JoinToken.fingerprint(tls.ca()), joinAddresses(), encoded);
  }
}
